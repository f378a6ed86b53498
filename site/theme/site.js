// A page's topics in docs/README.md say as much about it as its title.
Reflect.get(window, "PagefindComponents").configureInstance("default", { ranking: { metaWeights: { title: 5, topics: 5 } } });
