import { get } from '../api.js';
import { may } from '../session.js';
import { useData } from '../ui/data.js';
import { formDialog } from '../ui/dialog.js';
import { h } from '../ui/view.js';
import { badge, button, card, heading, icon, notice } from '../ui/widgets.js';
import { command } from './command.js';
import { runbookEntry } from './runbook.js';

const DETAILS_MAX = 50;
const SEVERITIES = {
  HEALTH_OK: ['success', 'Healthy'], HEALTH_WARN: ['warning', 'Warning'], HEALTH_ERR: ['danger', 'Error'],
};

export const severity = status => badge(...SEVERITIES[status]);
export const healthy = () => notice('success', icon('check-circle'), ' The cluster is healthy.');

/** The cluster's health in the top bar. */
export function Status() {
  const { data, error } = useData(() => get('api/summary'), [], 5000);
  return h('div', { role: 'status' }, (data || error)
    && h('a', { href: '#/health' }, error ? badge('danger', 'No answer') : severity(data.health_status)));
}

export const health = {
  path: '/health', title: 'Health', group: 'Cluster', icon: 'heart-pulse', scope: 'monitor',
  async load() {
    const { checks } = (await get('api/health/minimal')).health;
    for (const check of checks) {
      check.entry = await runbookEntry(check.runbook);
    }
    return checks;
  },
  view: ({ data }) => [
    heading('Health', { note: 'Each failed check, with its entry in the runbook' }),
    data.length === 0 ? healthy() : data.map(check => h('div', { key: check.type }, checkCard(check))),
  ],
};

function checkCard({ type, summary, detail, muted, entry, ...check }) {
  const [label, action] = muted ? ['Unmute', unmute] : ['Mute', mute];
  return card([muted ? badge('secondary', 'Muted') : severity(check.severity), ' ', summary.message], [
    h('details.mb-3', {}, h('summary', {}, `Details of ${type}`), h('ul.mt-2', {},
      detail.slice(0, DETAILS_MAX).map(line => h('li.text-break', {}, line.message)),
      detail.length > DETAILS_MAX && h('li', {}, `${detail.length - DETAILS_MAX} more`))),
    h('div.runbook', {}, entry),
  ], may('monitor', 'update') && button(label, () => action(type), { icon: 'bell-slash', name: `${label} ${type}` }));
}

const mute = code => formDialog({
  title: `Mute ${code}`,
  text: 'The check returns earlier if it gets worse.',
  fields: [{ name: 'ttl', label: 'Duration', options: [['1h', '1 hour'], ['1d', '1 day'], ['1w', '1 week']] }],
  submit: 'Mute',
  run: ({ ttl }) => command('health mute', { code, ttl }),
});

const unmute = code =>
  formDialog({ title: `Unmute ${code}`, submit: 'Unmute', run: () => command('health unmute', { code }) });
