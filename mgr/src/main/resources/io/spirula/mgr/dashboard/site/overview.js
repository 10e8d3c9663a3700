import { advice } from './advice.js';
import { get } from './api.js';
import { el } from './dom.js';
import { bytes, count, milliseconds, operations, plural, rate } from './format.js';
import { plot } from './plot.js';

/** Shows the cluster's health, running recovery, the most important figures and plots. */
export async function overview() {
  const [health, summary, history] = await Promise.all([
    get('api/health/minimal'), get('api/summary'), get('api/history?points=240')]);
  return [
    el('h1', {}, 'Overview'),
    ...problems(health.health),
    recovery(summary.executing_tasks, health.client_perf),
    figures(health),
    el('div', { class: 'plots' },
      plot('Capacity', history.time, [{ name: 'used', values: history.used_bytes }], bytes),
      plot('Throughput', history.time, [
        { name: 'read', values: history.read_bytes_sec }, { name: 'written', values: history.write_bytes_sec }], rate),
      plot('Operations', history.time, [
        { name: 'reads', values: history.read_op_per_sec }, { name: 'writes', values: history.write_op_per_sec }], operations),
      plot('Commit latency of the OSDs', history.time, [
        { name: 'mean', values: history.commit_latency_ms }, { name: 'worst', values: history.worst_commit_latency_ms }], milliseconds)),
  ];
}

function problems(health) {
  const heard = health.checks.filter(check => !check.muted);
  if (heard.length === 0) {
    return [el('section', { class: 'card' }, el('h2', { class: 'ok' }, 'The cluster is healthy'), el('p', {}, 'There is nothing to do.'))];
  }
  return heard.map(check => {
    const isError = check.severity === 'HEALTH_ERR';
    const { text, command } = advice(check.type);
    return el('section', { class: `card problem${isError ? ' is-error' : ''}` },
      el('h2', {}, el('span', { class: isError ? 'error' : 'warn' }, isError ? 'Error: ' : 'Warning: '), check.summary.message),
      el('p', {}, text, ' ', el('code', {}, command)),
      check.detail.length === 0 ? null : el('details', {}, el('summary', {}, `Details of ${check.type}`),
        el('ul', {}, check.detail.slice(0, 50).map(line => el('li', {}, line.message)))));
  });
}

function recovery(tasks, perf) {
  if (tasks.length === 0) {
    return null;
  }
  return el('section', { class: 'card' },
    el('h2', {}, `Recovery is running at ${rate(perf.recovering_bytes_per_sec)}`),
    tasks.map(task => {
      const name = task.name.replace('progress/', '');
      return el('p', {}, `${name}: ${task.progress} %`, el('progress', { max: 100, value: task.progress, 'aria-label': name }));
    }));
}

function figures(health) {
  const osds = health.osd_map.osds;
  const space = health.df.stats;
  const objects = health.pg_info.object_stats;
  const statuses = Object.entries(health.pg_info.statuses);
  const groups = statuses.reduce((sum, [, number]) => sum + number, 0);
  const clean = statuses.reduce((sum, [state, number]) => sum + (state.includes('active+clean') ? number : 0), 0);
  const used = space.total_bytes === 0 ? 0 : space.total_used_raw_bytes / space.total_bytes;
  const { quorum, monmap } = health.mon_status;
  return el('div', { class: 'cards' },
    card('Free space', bytes(space.total_avail_bytes), `of ${bytes(space.total_bytes)}`, el('meter', { min: 0, max: 1, high: 0.85, optimum: 0, value: used, 'aria-label': 'Used capacity' })),
    card('OSDs up', `${osds.filter(osd => osd.up).length} of ${osds.length}`, `${osds.filter(osd => osd.in).length} hold data`),
    card('PGs clean', `${count(clean)} of ${count(groups)}`, `placement groups of ${plural(health.pools.length, 'pool')}`),
    card('Objects', count(objects.num_objects), objects.num_objects_degraded === 0 ? 'all have their copies' : `${count(objects.num_objects_degraded)} copies are missing`),
    card('Monitors', `${quorum.length} of ${monmap.mons.length}`, `in the quorum; manager ${health.mgr_map.active_name}`));
}

function card(title, figure, note, more = null) {
  return el('section', { class: 'card' }, el('h2', {}, title), el('p', { class: 'figure' }, figure), el('p', { class: 'note' }, note), more && el('p', {}, more));
}
