import { get } from '../api.js';
import { chart } from '../ui/chart.js';
import { bytes, count, duration, milliseconds, operations, plural, rate } from '../ui/format.js';
import { h } from '../ui/view.js';
import { card, columns, figures, fill, heading, link, progress } from '../ui/widgets.js';
import { healthy, severity } from './health.js';

export const overview = {
  path: '/overview', title: 'Overview', group: 'Cluster', icon: 'speedometer2', scope: 'monitor',
  load: () => Promise.all([get('api/health/minimal'), get('api/task'), get('api/history?points=240')]),
  view: ({ data: [status, { executing_tasks: tasks }, history] }) => [
    heading('Overview'),
    problems(status.health.checks.filter(check => !check.muted)),
    totals(status),
    tasks.length > 0 && card('Recovery and tasks', tasks.map(task),
      `Recovering ${rate(status.client_perf.recovering_bytes_per_sec)}`),
    charts(history),
  ],
};

const problems = checks => (checks.length === 0 ? healthy() : card(plural(checks.length, 'failed health check'),
  checks.map(check => h('p.mb-2', {}, severity(check.severity), ' ', check.summary.message)),
  link('#/health', 'What to do')));

function task({ name, progress: done, remaining_seconds: remaining }) {
  const title = name.replace('progress/', '');
  return h('div.mb-3', {},
    h('div.d-flex.flex-wrap.justify-content-between.mb-1', {}, h('span.text-break.me-3', {}, title),
      h('span', {}, `${done} %, ${remaining === null ? 'no estimate yet' : `about ${duration(remaining)} left`}`)),
    progress(done / 100, title));
}

function totals({ osd_map: { osds }, df: { stats: space }, pg_info: pgs, mon_status: mons, pools, mgr_map: mgr }) {
  const pgsWith = word =>
    count(Object.entries(pgs.statuses).reduce((sum, [state, number]) => sum + (state.includes(word) ? number : 0), 0));
  const missing = pgs.object_stats.num_objects_degraded;
  return figures([
    [`Free of ${bytes(space.total_bytes)}`, bytes(space.total_avail_bytes),
      fill(space.total_used_raw_bytes / (space.total_bytes || 1), 'Used capacity')],
    ['OSDs up', `${osds.filter(osd => osd.up).length} of ${osds.length}`, `${osds.filter(osd => osd.in).length} in`],
    ['PGs clean', `${pgsWith('clean')} of ${pgsWith('')}`, `in ${plural(pools.length, 'pool')}`],
    ['Objects', count(pgs.object_stats.num_objects),
      missing === 0 ? 'all have their copies' : `${plural(missing, 'copy', 'copies')} missing`],
    ['Monitors', `${mons.quorum.length} of ${mons.monmap.mons.length}`, `in quorum; manager ${mgr.active_name}`],
  ]);
}

function charts(history) {
  const one = (title, format, binary, series) => chart({
    title, format, binary, times: history.time, series: Object.entries(series).map(([name, of]) => [name, history[of]]),
  });
  return columns(
    one('Throughput', rate, true, { read: 'read_bytes_sec', written: 'write_bytes_sec' }),
    one('Operations', operations, false, { reads: 'read_op_per_sec', writes: 'write_op_per_sec' }),
    one('Capacity', bytes, true, { used: 'used_bytes' }),
    one('Commit latency', milliseconds, false, { mean: 'commit_latency_ms', worst: 'worst_commit_latency_ms' }));
}
