// Shows the problems that the manager has found. The manager decides all texts and commands.
import { post } from '../api.js';
import { may } from '../session.js';
import { formDialog } from '../ui/dialog.js';
import { dateTime, duration } from '../ui/format.js';
import { h } from '../ui/view.js';
import { badge, button, card, commandLine, link } from '../ui/widgets.js';
import { preview } from './what-if.js';

const SEVERITIES = {
  HEALTH_OK: ['info', 'Note'], HEALTH_WARN: ['warning', 'Warning'], HEALTH_ERR: ['danger', 'Error'],
};
const PAGE_NAMES = { docs: 'Read the guide', pgs: 'Open the PG', pools: 'Open the pools' };

function act({ text, command, action: { label, request, what_if: words } }) {
  const run = () => post('api/command', request);
  if (words.length > 0) {
    return preview({ title: label, words, run });
  }
  return formDialog(
    { title: label, text: [h('p', {}, text), h('pre', {}, command)], submit: 'Apply', run, done: `${label}: done.` });
}

/** Shows a step with its button, or with its command if the user may not press that. */
function step(one) {
  const { text, host, command, page, action } = one;
  const pageName = page.startsWith('/pools/') ? 'Open the pool' : PAGE_NAMES[page.split('/')[1]];
  return [
    h('p.mb-1', {}, text, page && [' ', link(`#${page}`, pageName)]),
    action && may('osd', 'update')
      ? button(action.label, () => act(one))
      : command && commandLine(command, host),
  ];
}

const ago = time => `${dateTime(time)} (${duration(Math.max(1, (Date.now() - new Date(time)) / 1000))} ago)`;

/** Returns the card of a problem. Its further content follows the steps. */
export function problemCard(problem, more) {
  const { title, severity, muted, since, reasons, steps, check, runbook } = problem;
  const facts = [...problem.facts, ...(since ? [{ label: 'Since', value: ago(since) }] : [])];
  const entry = `#/docs/operate/health-checks?at=${runbook}`;
  const body = [
    facts.length > 0 && h('dl.inline-facts', {}, facts.map(({ label, value, page }) =>
      h('div', {}, h('dt', {}, label), h('dd', {}, page ? link(`#${page}`, value) : value)))),
    ...reasons.map(reason => h('p.mb-1', {}, reason)),
    steps.length > 0 && h(steps.length > 1 ? 'ol.steps' : 'ul.steps.single', {},
      steps.map(one => h('li', {}, step(one)))),
    more ?? (steps.length === 0 && link(entry, 'What to do')),
  ].filter(Boolean);
  const state = badge(...(muted ? ['secondary', 'Muted'] : SEVERITIES[severity]));
  return h('div.problem', { key: `${check} ${title}` }, card([state, ' ', title], body, check && link(entry, check)));
}
