import{html as I,useState as g}from"../../js/app.js";import{UserError as L}from"../../js/app.js";import{t as n}from"../../js/app.js";import{html as p,useState as d}from"../../js/app.js";import{errorText as y}from"../../js/app.js";import{t as D}from"../../js/app.js";import{Icon as U}from"../../js/app.js";import{Dialog as h}from"../../js/app.js";function b({title:t,button:a,danger:o,onClose:e,run:l,children:i,disabled:s}){let[r,$]=d(null),[v,u]=d(!1);return p`<${h} label=${t} onClose=${e}><form class="dlg" onSubmit=${async f=>{if(f.preventDefault(),!s){u(!0),$(null);try{await l(),f.target.isConnected&&e()}catch(w){$(y(w)),u(!1)}}}}><h2>${t}</h2>${i}
${r&&p`<p class="note bad" role="alert"><${U} name="alert" />${r}</p>`}
<div class="row"><button type="button" class="btn" onClick=${e}>${D("Cancel")}</button>
<button class=${o?"btn stop":"btn main"} disabled=${v||s}>${a}</button></div></form></${h}>`}import{html as m}from"../../js/app.js";import{Icon as x}from"../../js/app.js";var c=({id:t,label:a,hint:o,error:e,...l})=>m`<div class=${e?"field wrong":"field"}>
<label for=${t}>${a}</label>
<input class="input" id=${t} ...${l} aria-invalid=${!!e} aria-describedby=${e||o?`${t}-more`:null} />
${e&&m`<p class="error" id="${t}-more" role="alert"><${x} name="alert" s />${e}</p>`}
${!e&&o&&m`<p class="hint" id="${t}-more">${o}</p>`}</div>`;function R({host:t,pathname:a}){let o=a.split("/").findLast(Boolean)??t;try{return decodeURIComponent(o)}catch{return o}}function A(t){try{if(/^https?:/i.test(t))return new URL(t)}catch{}throw new L(n("Enter a URL that starts with https://"))}function C({onPick:t,onClose:a}){let[o,e]=g(""),[l,i]=g(""),s=async()=>{let r=A(o.trim());t({name:l.trim()||R(r),url:r.href})};return I`<${b} title=${n("Attach a file")} button=${n("Attach||2")} disabled=${!o.trim()} run=${s} onClose=${a}>
<${c} id="address" label=${n("URL")} value=${o} onInput=${r=>e(r.target.value)}
inputmode="url" dir="ltr" autocomplete="off" spellcheck="false" autofocus
hint=${n("The file isn't uploaded. Only people with access to the link can open it.")} />
<${c} id="name" label=${n("Name")} value=${l} onInput=${r=>i(r.target.value)}
maxlength="200" autocomplete="off" dir="auto" hint=${n("Optional. Defaults to the file name in the URL.")} /><//>`}export{C as AttachURLDialog};
