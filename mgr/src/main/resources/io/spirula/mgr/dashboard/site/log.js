import { get } from './api.js';
import { el, table } from './dom.js';
import { dateTime } from './format.js';

const CLASSES = { '[WRN]': 'warn', '[ERR]': 'error' };

/** Shows the last entries of the cluster log and of the audit log. */
export async function log() {
  const logs = await get('api/logs/all');
  const rows = entries => entries.map(entry => [
    dateTime(entry.stamp),
    entry.name,
    { content: el('span', { class: CLASSES[entry.priority] }, entry.message), class: 'wide' },
  ]);
  return [
    el('h1', {}, 'Log'),
    table('Cluster log, newest first', ['Time', 'Daemon', 'Message'], rows(logs.clog)),
    el('h2', { class: 'row' }, 'Commands'),
    table('Audit log, newest first', ['Time', 'Daemon', 'Message'], rows(logs.audit_log)),
  ];
}
