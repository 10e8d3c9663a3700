import { get, request } from './api.js';
import { el } from './dom.js';
import { files } from './files.js';
import { groups } from './groups.js';
import { log } from './log.js';
import { osds } from './osds.js';
import { overview } from './overview.js';
import { pools } from './pools.js';

const PAGES = {
  overview: ['Overview', overview],
  osds: ['OSDs', osds],
  pools: ['Pools', pools],
  groups: ['Placement groups', groups],
  files: ['File systems', files],
  log: ['Log', log],
};
const HEALTH = { HEALTH_OK: ['Healthy', 'ok'], HEALTH_WARN: ['Warning', 'warn'], HEALTH_ERR: ['Error', 'error'] };
const PERIOD_MS = 5000;

const header = document.querySelector('header');
const main = document.querySelector('main');
const links = Object.entries(PAGES).map(([name, [title]]) => el('a', { href: `#${name}` }, title));
let timer = 0;
/** The sequence number of the latest page render. The response to an older render is discarded. */
let drawn = 0;

function current() {
  const [name, query] = location.hash.slice(1).split('?');
  return [name in PAGES ? name : 'overview', new URLSearchParams(query)];
}

async function draw() {
  clearTimeout(timer);
  const request = ++drawn;
  const [name, query] = current();
  try {
    const [summary, content] = await Promise.all([get('api/summary'), PAGES[name][1](query, follow)]);
    if (request === drawn) {
      show(name, summary.health_status, content);
    }
  } catch (e) {
    if (request !== drawn) {
      return;
    }
    if (e.status === 401) {
      logIn();
      return;
    }
    header.querySelector('.health').replaceChildren(el('span', { class: 'error' }, 'No answer'));
    if (main.dataset.page !== name) {
      main.replaceChildren(el('h1', {}, PAGES[name][0]), el('p', {}, e.message));
    }
  }
  timer = setTimeout(() => (document.hidden ? undefined : draw()), PERIOD_MS);
}

function follow(parameters) {
  location.hash = `${current()[0]}?${new URLSearchParams(parameters)}`;
}

function show(name, status, content) {
  const opened = new Set([...main.querySelectorAll('details[open] > summary')].map(summary => summary.textContent));
  const scrolled = [...main.querySelectorAll('.scroll')].map(region => region.scrollLeft);
  const focused = document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent;
  const hadFocus = main.contains(document.activeElement) && document.activeElement !== main;
  header.hidden = false;
  links.forEach(link => {
    if (link.hash === `#${name}`) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  });
  const [text, style] = HEALTH[status];
  const health = header.querySelector('.health');
  if (health.textContent !== text) {
    health.replaceChildren(el('span', { class: style }, text));
  }
  document.title = `${PAGES[name][0]} – Spirula`;
  main.replaceChildren(...content.filter(part => part !== null));
  main.dataset.page = name;
  // A page that is drawn again keeps what the user has opened, scrolled and focused.
  main.querySelectorAll('details > summary').forEach(summary => { summary.parentElement.open = opened.has(summary.textContent); });
  main.querySelectorAll('.scroll').forEach((region, i) => { region.scrollLeft = scrolled[i] ?? 0; });
  if (hadFocus) {
    [...main.querySelectorAll('summary, button, [tabindex]')]
      .find(one => (one.getAttribute('aria-label') ?? one.textContent) === focused)?.focus({ preventScroll: true });
  }
}

function logIn() {
  header.hidden = true;
  document.title = 'Log in – Spirula';
  main.replaceChildren(document.getElementById('login').content.cloneNode(true));
  main.dataset.page = 'login';
  const form = main.querySelector('form');
  form.elements.username.focus();
  form.addEventListener('submit', async event => {
    event.preventDefault();
    const button = form.querySelector('button');
    button.disabled = true;
    try {
      await request('POST', 'api/auth', { username: form.elements.username.value, password: form.elements.password.value });
      await draw();
    } catch (e) {
      form.querySelector('[role="alert"]').textContent = e.message;
      button.disabled = false;
      form.elements.password.select();
    }
  });
}

header.querySelector('nav').append(...links);
document.getElementById('logout').addEventListener('click', async () => {
  clearTimeout(timer);
  drawn++;
  try {
    await request('POST', 'api/auth/logout', {});
  } catch (e) {
    if (e.status !== 401) {
      draw(); // The user is still logged in.
      return;
    }
  }
  logIn();
});
addEventListener('hashchange', () => { draw(); main.focus(); });
document.addEventListener('visibilitychange', () => { if (!document.hidden && !header.hidden) { draw(); } });
draw();
