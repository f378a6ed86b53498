// A page's topics in docs/README.md say as much about it as its title.
Reflect.get(window, "PagefindComponents").configureInstance("default", { ranking: { metaWeights: { title: 5, topics: 5 } } });

// The manual's menu is taller than most windows, so show the part that has the current page.
const menu = /** @type {HTMLElement} */ (document.getElementById("menu"));
const current = /** @type {HTMLElement | null} */ (menu.querySelector("[aria-current]"));
if (current) menu.scrollTop = current.offsetTop - menu.clientHeight / 2;
