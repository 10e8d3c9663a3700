import { get } from '../api.js';
import { runbookEntry } from '../documents.js';
import { may } from '../session.js';
import { useData } from '../ui/data.js';
import { formDialog } from '../ui/dialog.js';
import { plural } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, heading, icon, notice } from '../ui/widgets.js';
import { command } from './command.js';
import { problemCard } from './problems.js';

const DETAILS_MAX = 50;
const SEVERITIES = {
  HEALTH_OK: ['success', 'Healthy'], HEALTH_WARN: ['warning', 'Warning'], HEALTH_ERR: ['danger', 'Error'],
};

const severity = status => badge(...SEVERITIES[status]);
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
    const [{ problems, total }, status] = await Promise.all([get('api/health/problems'), get('api/health/minimal')]);
    for (const problem of problems.filter(one => one.check && one.steps.length === 0)) {
      problem.entry = await runbookEntry(problem.runbook);
    }
    return { problems, total, checks: status.health.checks };
  },
  view: ({ data: { problems, total, checks } }) => [
    heading('Health', { note: 'All problems, with the causes first' }),
    total === 0 && healthy(),
    problems.map(problem => problemCard(problem, problem.entry && h('div.runbook.mt-3', {}, problem.entry))),
    total > problems.length && notice('warning', `${plural(total - problems.length, 'more problem')} not shown.`),
    checks.length > 0 && checkTable(checks),
  ],
};

const checkTable = rows => table({
  title: 'Failed health checks',
  rows,
  filter: false,
  name: check => check.type,
  columns: [
    { title: 'Check', value: check => check.type, minor: true },
    { title: 'State', cell: check => (check.muted ? badge('secondary', 'Muted') : severity(check.severity)) },
    { title: 'Summary', value: check => check.summary.message, cell: summary, wrap: true },
  ],
  actions: may('monitor', 'update') && (({ type, muted }) =>
    [muted ? { label: 'Unmute', run: () => unmute(type) } : { label: 'Mute', run: () => mute(type) }]),
});

const summary = ({ summary: { message }, detail }) => (detail.length === 0 ? message
  : h('details', {}, h('summary', {}, message), h('ul.mt-2', {},
    detail.slice(0, DETAILS_MAX).map(line => h('li', {}, line.message)),
    detail.length > DETAILS_MAX && h('li', {}, `${detail.length - DETAILS_MAX} more`))));

const mute = code => formDialog({
  title: `Mute ${code}`,
  text: 'The check returns earlier if it gets worse.',
  fields: [{ name: 'ttl', label: 'Duration', options: [['1h', '1 hour'], ['1d', '1 day'], ['1w', '1 week']] }],
  submit: 'Mute',
  run: ({ ttl }) => command('health mute', { code, ttl }),
});

const unmute = code =>
  formDialog({ title: `Unmute ${code}`, submit: 'Unmute', run: () => command('health unmute', { code }) });
