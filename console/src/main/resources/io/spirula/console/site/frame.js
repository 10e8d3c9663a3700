import { match, parse } from './router.js';
import { logOut, may, session } from './session.js';
import { isDark, toggleTheme } from './theme.js';
import { useData } from './ui/data.js';
import { h, useErrorBoundary, useLayoutEffect, useState, useWindowEvent } from './ui/view.js';
import { button, heading, icon, notice, spinner } from './ui/widgets.js';

const focusPage = () => document.querySelector('main').focus({ preventScroll: true });
const isPermitted = page => !page.scope || may(page.scope);
const message = (title, text) => ({ title, view: () => [heading(title), notice('warning', text)] });
const MISSING = message('Not found', 'The console has no such page.');
const FORBIDDEN = message('Not permitted', 'Your role does not permit this page.');

/**
 * The navigation, and the page that the address names.
 *
 * @param pages objects with these fields:
 *   path: such as '/pools/:name';
 *   title;
 *   group, icon: only for a page that the navigation lists;
 *   scope: the security scope that the user must be allowed to read, if any;
 *   load({ params, query }): fetches the data, if any;
 *   periodMs: how often to load again, if at all;
 *   view({ data, params, query }): a component.
 * @param Status an optional component for the top bar
 */
export function Frame({ pages, Status }) {
  const [hash, setHash] = useState(location.hash);
  const [menuOpen, setMenuOpen] = useState(false);
  useWindowEvent('hashchange', () => setHash(location.hash));
  const listed = pages.filter(page => page.group && isPermitted(page));
  const address = parse(hash);
  const path = ['', '/', '/login'].includes(address.path) ? listed[0]?.path ?? '/' : address.path;
  const found = pages.find(one => match(one.path, path)) ?? MISSING;
  const page = isPermitted(found) ? found : FORBIDDEN;
  const params = page.path ? match(page.path, path) : {};
  return h('div.frame', {},
    h('button.skip.btn.btn-primary.visually-hidden-focusable', { onClick: focusPage }, 'Skip to content'),
    h('header.topbar', {},
      h('button.btn.btn-icon.d-lg-none',
        { 'aria-label': 'Menu', 'aria-expanded': menuOpen, onClick: () => setMenuOpen(!menuOpen) }, icon('list')),
      h('a.brand', { href: '#/' }, h('img', { src: 'icon.svg', alt: '', width: 28, height: 28 }), 'Spirula'),
      Status && h(Status),
      h('span.user.d-none.d-sm-block.text-truncate', {}, icon('person-circle'), ' ', session.user.username),
      h(ThemeSwitch),
      button('Log out', logOut, { icon: 'box-arrow-right', kind: 'icon' })),
    h('nav.sidebar', { 'aria-label': 'Pages', class: menuOpen && 'open', onClick: () => setMenuOpen(false) },
      h('div', {}, links(listed, path))),
    h(Page, { key: path, page, path, params, query: address.query }));
}

function links(pages, path) {
  const current = pages.findLast(page => `${path}/`.startsWith(`${page.path}/`));
  return [...new Set(pages.map(page => page.group))].map(group => [
    h('p.group', {}, group),
    pages.filter(page => page.group === group).map(page =>
      h('a', { href: `#${page.path}`, 'aria-current': page === current ? 'page' : null }, icon(page.icon), page.title)),
  ]);
}

function ThemeSwitch() {
  const [dark, setDark] = useState(isDark());
  useWindowEvent('themechange', () => setDark(isDark()));
  return button(dark ? 'Light mode' : 'Dark mode', toggleTheme, { icon: dark ? 'sun' : 'moon-stars', kind: 'icon' });
}

/** Loads and shows a page. While another query loads, the view keeps the previous query with its data. */
function Page({ page, path, params, query }) {
  const load = async () => ({ params, query, data: await page.load?.({ params, query }) });
  const { data: loaded, error } = useData(load, [`${query}`], page.periodMs);
  const [crash] = useErrorBoundary(e => reportError(e));
  useLayoutEffect(() => {
    document.title = [...Object.values(params).reverse(), page.title, 'Spirula'].join(' – ');
    scrollTo(0, 0);
    focusPage();
  }, []);
  const problem = crash ?? error;
  const busy = !problem && (!loaded || `${loaded.query}` !== `${query}`);
  return h('main', { tabindex: -1, 'data-page': path, 'data-query': `${query}`, 'aria-busy': busy },
    problem && !loaded && heading(page.title),
    problem && notice('danger', problem.message),
    loaded && !crash && h(page.view, loaded),
    busy && !loaded && spinner());
}
