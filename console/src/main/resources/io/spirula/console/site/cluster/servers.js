// Shows the hosts' servers and their jobs. Each button runs one command of `ceph orch`, and the manager decides.
import { url } from '../api.js';
import { may } from '../session.js';
import { useData } from '../ui/data.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h, useLayoutEffect, useState } from '../ui/view.js';
import { badge, button, card, facts, heading, link, notice, spinner } from '../ui/widgets.js';
import { command } from './command.js';

/**
 * The parts of the answers that are shown. The records in io.spirula.mgr.plan describe them, beginning with Overview.
 *
 * @typedef {{ id: number, paths: string[], isDryRun: boolean, outcome?: { lines: string[], failure: string } }} Order
 * @typedef {{
 *   name: string, daemons: string[], running: string[], maintenance?: { phase: string },
 *   record: { state: string, address: string, version: string, restarts: object, scans: number, orders: Order[] },
 *   report?: { daemons: Record<string, string>, scan: { number: number } },
 * }} Host
 * @typedef {{
 *   available: boolean, path: string, device_id: string, human_readable_type: string,
 *   sys_api: { size: number, model: string },
 * }} Device
 * @typedef {{
 *   hosts: Host[], removals: Record<string, string>, devices?: Device[],
 *   upgrade: {
 *     turn?: { host: string }, isPaused: boolean, failure: string, interruptsClients: boolean, patienceSeconds: number,
 *   },
 *   upgradeProgress: { pending: string[], waitsFor: string, needsOperator: boolean },
 * }} Jobs
 */
/**
 * @template Row
 * @typedef {{ title: string, value?: (row: Row) => unknown, cell?: (row: Row) => unknown, [more: string]: unknown }[]}
 *   Columns
 */

const JOB_PERIOD_MS = 2000;
const FORCE = { name: 'force', label: 'Proceed even if clients have to wait', type: 'checkbox' };
/** @type {Record<string, string>} */
const STATES = { DRAINING: 'draining', LEAVING: 'being removed' };
/** @type {Record<string, string>} */
const MAINTENANCE = { ENTERED: 'in maintenance', LEAVING: 'leaving maintenance' };

/** @param {Jobs} jobs */
const isUpgrading = ({ upgrade, upgradeProgress }) => Boolean(upgrade.turn) || upgradeProgress.pending.length > 0;

/** @param {Host} host @returns whether the host has yet to become what its record says */
const isChanging = ({ record, report, maintenance, running }) => record.state === 'LEAVING'
  || (maintenance && (maintenance.phase !== 'ENTERED' || running.length > 0))
  || Object.keys(record.restarts).length > 0
  || record.orders.some(order => !order.outcome)
  || (report && report.scan.number < record.scans);

/** @param {Jobs} jobs */
const hasJobs = jobs => isUpgrading(jobs) || Object.keys(jobs.removals).length > 0 || jobs.hosts.some(isChanging);

/**
 * Loads `orch describe`. Repeats that only during a job.
 *
 * @param {(jobs: Jobs) => Promise<object | undefined>} [more] loads further fields
 * @returns {{ jobs?: Jobs, failure: unknown }}
 */
function useJobs(more) {
  const [isBusy, setBusy] = useState(false);
  const { data, error } = useData(async () => {
    const jobs = await command('orch describe');
    return { ...jobs, ...await more?.(jobs) };
  }, [isBusy], isBusy && JOB_PERIOD_MS);
  useLayoutEffect(() => setBusy(Boolean(data && hasJobs(data))), [data]);
  return { jobs: data, failure: error && notice('danger', error.message) };
}

/**
 * Returns the options of a dialog that gives an order, with the fields as further arguments, and shows the answer.
 *
 * @type {(prefix: string, args?: object) => { run: (values: object) => unknown, done: (answer: string) => string }}
 */
const order = (prefix, args) => ({ run: values => command(prefix, { ...args, ...values }), done: answer => answer });

/**
 * Returns a button that gives an order after a confirmation.
 *
 * @type {(label: string, subject: string, text: string, prefix: string, args?: object, ...fields: object[]) => unknown}
 */
const orderButton = (label, subject, text, prefix, args, ...fields) => button(label,
  () => formDialog({ title: `${label}: ${subject}`, text, fields, submit: label, ...order(prefix, args) }));

/** @type {(kind: string, name: string, text: string, prefix: string, args: object) => unknown} */
const removeButton = (kind, name, text, prefix, args) => button('Remove',
  () => deleteDialog({ title: `Remove ${kind}`, kind, name, text, submit: 'Remove', ...order(prefix, args) }),
  { kind: 'danger' });

/** @param {Host} host @returns the state of the server, followed by those of the host's jobs */
const states = ({ record, report, maintenance }) =>
  [report ? 'online' : 'no report', MAINTENANCE[maintenance?.phase ?? ''], STATES[record.state]].filter(Boolean);

/** @param {Host} host */
const stateBadges = host =>
  states(host).map((text, index) => badge(index > 0 ? 'warning' : (host.report && 'success') ?? 'danger', text));

/** @param {Host} host */
const hostLink = ({ name }) => link(url`#/osds/host/${name}`, name);

/** @param {string} waitsFor */
const removal = waitsFor => `is being removed${waitsFor && `: ${waitsFor}`}`;

/** @param {Host} host @param {Jobs} jobs @returns a line for each job of the host */
const progress = ({ name, daemons, record }, { removals, upgrade, upgradeProgress }) => [
  ...Object.entries(removals).filter(([id]) => daemons.includes(`osd.${id}`))
    .map(([id, waitsFor]) => `osd.${id} ${removal(waitsFor)}`),
  ...Object.keys(record.restarts).map(daemon => `${daemon} restarts`),
  ...record.orders.filter(one => !one.outcome).map(one => `prepares ${one.paths.join(', ') || 'its disks'}`),
  upgrade.turn?.host === name ? 'restarts with a new package'
    : upgradeProgress.pending.includes(name) && 'has a package that waits for a restart',
].filter(Boolean);

/** @param {unknown[]} texts */
const lines = texts => texts.map(text => h('div', {}, text));

/** @param {Jobs} jobs */
function upgradeCard({ upgrade, upgradeProgress: { pending, waitsFor, needsOperator } }) {
  const isStopped = upgrade.isPaused || needsOperator;
  return card('Upgrade', facts([
    ['State', isStopped ? badge('warning', upgrade.isPaused ? 'paused' : 'stopped') : badge('info', 'running')],
    pending.length > 0 && ['Yet to restart', pending.join(', ')],
    waitsFor && ['Progress', waitsFor],
    upgrade.failure && ['Failure', upgrade.failure],
  ]), may('hosts', 'update') && [
    !upgrade.isPaused && orderButton('Pause', 'the upgrade', 'No further host restarts.', 'orch upgrade pause'),
    isStopped && orderButton('Resume', 'the upgrade', 'The hosts restart one after the other.', 'orch upgrade resume',
      { wait: upgrade.patienceSeconds }, { ...FORCE, value: upgrade.interruptsClients }),
  ]);
}

/** The state of an upgrade, and the table of the servers. Both are absent in a cluster without servers. */
export function Servers() {
  const { jobs, failure } = useJobs();
  return [failure, jobs && jobs.hosts.length > 0 && [
    (isUpgrading(jobs) || jobs.upgrade.isPaused) && upgradeCard(jobs),
    table({
      title: 'Servers',
      rows: jobs.hosts,
      pageSize: 10,
      /** @type {Columns<Host>} */
      columns: [
        { title: 'Host', value: host => host.name, cell: hostLink },
        { title: 'State', value: host => states(host).join(' '), cell: stateBadges, wrap: true },
        { title: 'Address', value: host => host.record.address, minor: true },
        { title: 'Version', value: host => host.record.version, minor: true },
        { title: 'Jobs', cell: host => lines(progress(host, jobs)), wrap: true },
      ],
    }),
  ]];
}

/**
 * The server of an OSD, with the OSD's jobs. Absent if no server has the OSD.
 *
 * @param {{ id: number }} props
 */
export function OsdServer({ id }) {
  const { jobs, failure } = useJobs();
  const name = `osd.${id}`;
  const ids = { osd_id: [`${id}`] };
  const host = jobs?.hosts.find(one => one.daemons.includes(name));
  const waitsFor = jobs?.removals[id];
  const isLeaving = waitsFor !== undefined;
  return [failure, host && card('Server', facts([
    ['Host', [hostLink(host), ' ', stateBadges(host)]],
    host.report?.daemons[name] && ['Problem', host.report.daemons[name]],
    name in host.record.restarts && ['Restart', `${name} restarts`],
    isLeaving && ['Removal', `${name} ${removal(waitsFor)}`],
  ]), may('osd', 'update') && [
    orderButton('Restart', name, 'The server starts the OSD again.', 'orch daemon', { action: 'restart', name }, FORCE),
    isLeaving
      ? orderButton('Cancel removal', name, 'The OSD gets its data back.', 'orch osd rm stop', ids)
      : removeButton('OSD', name, 'Its data moves to the other OSDs. Then its store is deleted.', 'orch osd rm', ids),
  ])];
}

/** @param {Host} host */
function hostButtons({ name, record, maintenance }) {
  const args = { hostname: name };
  return [
    maintenance?.phase !== 'ENTERED' && orderButton('Enter maintenance', name,
      'Its daemons stop, and its data does not move.', 'orch host maintenance enter', args, FORCE),
    maintenance && orderButton('Exit maintenance', name, 'Its daemons start again.', 'orch host maintenance exit', args,
      { name: 'offline', label: 'The host does not return: recover without it', type: 'checkbox' }),
    record.state === 'SERVING'
      ? orderButton('Drain', name, 'Its data and its monitors move to the other hosts.', 'orch host drain', args)
      : orderButton(record.state === 'LEAVING' ? 'Cancel removal' : 'Cancel drain', name,
        'Its remaining OSDs get their data back.', 'orch host label rm', { ...args, label: '_no_schedule' }),
    record.state !== 'LEAVING' && removeButton('host', name, 'The host is drained, and then leaves the cluster.',
      'orch host rm', { ...args, force: true }),
  ];
}

/** @param {string} hostname @param {string} [value] the disk that the form proposes */
const addOsd = (hostname, value) => formDialog({
  title: `Add an OSD to ${hostname}`,
  fields: [
    { name: 'path', label: 'Disk or directory', value, required: true, help: 'It must be empty. Nothing is erased.' },
    { name: 'db', label: 'Database', help: 'A faster disk or a directory for the journal and the database, if any.' },
    { name: 'raw', label: 'Use the disk without a file system', type: 'checkbox', help: 'This needs a database.' },
    { name: 'dmcrypt', label: 'Encrypt', type: 'checkbox', help: 'Only the monitors have the key: back them up.' },
  ],
  submit: 'Add',
  /** @param {{ path: string, db: string, raw: boolean, dmcrypt: boolean }} values */
  run: ({ path, db, ...flags }) =>
    command('orch device add', { hostname, paths: [path], db: db || undefined, ...flags }),
  done: `The server of ${hostname} has the order.`,
});

/** @param {string} hostname @param {Device[]} devices */
const freeDisks = (hostname, devices) => table({
  title: 'Free disks',
  rows: devices.filter(device => device.available),
  empty: 'The server has found no free disk.',
  /** @type {Columns<Device>} */
  columns: [
    { title: 'Disk', value: device => device.path },
    { title: 'Size', value: device => device.sys_api.size, format: bytes, numeric: true },
    { title: 'Type', value: device => device.human_readable_type, minor: true },
    { title: 'Model', value: device => device.device_id || device.sys_api.model, wrap: true, minor: true },
  ],
  actions: may('osd', 'create')
    && ((/** @type {Device} */ { path }) => [{ label: 'Add OSD', run: () => addOsd(hostname, path) }]),
  tools: may('osd', 'create') && [
    orderButton('Rescan', hostname, 'The server lists its disks again.', 'orch host rescan', { hostname }),
    button('Add OSD', () => addOsd(hostname), { icon: 'plus-lg' }),
  ],
});

/** @param {Order} order */
const outcomeOf = ({ outcome }) =>
  (outcome ? [lines(outcome.lines), outcome.failure && h('div.text-danger-emphasis', {}, outcome.failure)] : 'waiting');

/** @param {Order[]} orders */
const diskOrders = orders => orders.length > 0 && table({
  title: 'Recent orders for disks',
  rows: orders.toReversed(),
  rowKey: (/** @type {Order} */ one) => one.id,
  filter: false,
  sort: false,
  /** @type {Columns<Order>} */
  columns: [
    { title: 'Disks', value: one => one.paths.join(', ') || 'all', wrap: true },
    { title: 'Outcome', cell: outcomeOf, wrap: true },
  ],
});

/**
 * The page of a host that runs a server.
 *
 * @param {{ name: string, trail: string[][] }} props
 */
export function Server({ name, trail }) {
  /** @param {Jobs} [all] */
  const hostIn = all => all?.hosts.find(one => one.name === name);
  const { jobs, failure } = useJobs(
    async all => hostIn(all) && (await command('orch device ls', { hostname: [name] }))[0]);
  const host = hostIn(jobs);
  const title = heading(`Server of ${name}`, { trail, actions: host && may('hosts', 'update') && hostButtons(host) });
  if (!jobs || !host) {
    return [title, failure ?? (jobs ? notice('warning', `The cluster has no server on ${name}.`) : spinner())];
  }
  const daemons = host.daemons.map(
    one => [host.running.includes(one) ? badge('success', one) : badge('danger', `${one} is down`), ' ']);
  const jobLines = progress(host, jobs);
  return [
    title,
    failure,
    card('Server', facts([
      ['State', stateBadges(host)],
      ['Address', host.record.address],
      ['Version', host.record.version],
      ['Daemons', daemons],
      jobLines.length > 0 && ['Jobs', lines(jobLines)],
    ])),
    freeDisks(name, jobs.devices ?? []),
    diskOrders(host.record.orders.filter(one => !one.isDryRun)),
  ];
}
