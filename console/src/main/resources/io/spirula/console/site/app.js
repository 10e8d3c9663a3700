import { pages as documents } from './documents.js';
import { Frame } from './frame.js';
import { Login } from './login.js';
import { pages as s3Pages } from './s3/pages.js';
import { resume, session } from './session.js';
import { h, render } from './ui/view.js';
import { notice } from './ui/widgets.js';

const root = document.getElementById('app');
try {
  await resume();
  const cluster = session.server === 'manager' ? await import('./cluster/pages.js') : null;
  const pages = [...cluster?.pages ?? [], ...s3Pages, ...cluster?.administrationPages ?? [], ...documents];
  const draw = () => render(session.user ? h(Frame, { pages, Status: cluster?.Status }) : h(Login), root);
  addEventListener('userchange', draw);
  draw();
} catch (error) {
  render(h('main.p-4', {}, notice('danger', `The console cannot start. ${error.message}`)), root);
}
