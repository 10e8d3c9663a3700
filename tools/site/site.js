// A click on the name of a group in the navigation opens or closes the group.
document.addEventListener('click', event => {
  event.target.closest('.chapter-link-wrapper > span')?.parentElement.querySelector('.chapter-fold-toggle')?.click();
});

// Mermaid has 2.6 MB, so only a page with a diagram loads it. mdBook defines path_to_root.
const diagrams = [...document.querySelectorAll('code.language-mermaid')].map(code => {
  const element = Object.assign(document.createElement('div'), { className: 'mermaid' });
  code.parentElement.replaceWith(element);
  return { element, source: code.textContent };
});

async function drawDiagrams() {
  mermaid.initialize({ startOnLoad: false });
  for (const [index, { element, source }] of diagrams.entries()) {
    element.innerHTML = (await mermaid.render(`diagram-${index}`, source)).svg;
    element.style.setProperty('--width', `${element.firstElementChild.viewBox.baseVal.width}px`);
  }
}

if (diagrams.length > 0) {
  const script = Object.assign(document.createElement('script'), { src: `${path_to_root}mermaid.min.js` });
  script.addEventListener('load', async () => {
    await drawDiagrams();
    document.querySelector(':target')?.scrollIntoView(); // The diagrams have moved the headings below them.
  });
  document.head.append(script);
}
