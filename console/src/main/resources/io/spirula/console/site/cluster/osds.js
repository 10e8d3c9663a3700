import { get, url } from '../api.js';
import { may } from '../session.js';
import { bytes, count, milliseconds, percent, plural } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h, useState } from '../ui/view.js';
import { badge, button, card, columns, facts, figures, fill, heading, link } from '../ui/widgets.js';
import { diskTable } from './disks.js';
import { changeWeight, editFlags, maintenanceFlags, markActions, reweight, scrub } from './osd-actions.js';
import { problemCard } from './problems.js';
import { OsdServer, Server, Servers } from './servers.js';

const TITLE = 'Hosts and OSDs';
const TRAIL = [[TITLE, '#/osds']];
/** In a tree with more nodes, the hosts are collapsed at first. */
const EXPANDED_NODES_MAX = 50;

const isOsd = node => node.id >= 0;
const nodeLink = node => link(isOsd(node) ? `#/osds/${node.id}` : url`#/osds/crush/${node.name}`, node.name);
const place = node => node.ancestors.map(one => one.name).join(' / ');
/** Counts each node once, although a bucket can be linked into several places. */
const distinct = nodes => new Set(nodes.map(node => node.id)).size;

/** Returns the nodes of the CRUSH tree in depth-first order, each with its ancestors and its OSDs. */
async function loadTree() {
  const { nodes, stray = [] } = await get('api/osd/tree');
  const parents = new Map();
  return [...nodes, ...stray].map(node => {
    const parent = parents.get(node.id);
    Object.assign(node, { ancestors: parent ? [...parent.ancestors, parent] : [], osds: [] });
    node.children?.forEach(child => parents.set(child, node));
    if (isOsd(node)) {
      [node, ...node.ancestors].forEach(one => one.osds.push(node));
    }
    return node;
  });
}

function find(nodes, name) {
  const node = nodes.find(one => one.name === name);
  if (!node) {
    throw new Error(`The CRUSH tree has no ${name}.`);
  }
  return node;
}

/** Returns [kind, text] for each state that some OSD of a node has. */
function states(node) {
  return [
    ['success', 'up', osd => osd.status === 'up'],
    ['danger', 'down', osd => osd.status !== 'up'],
    ['warning', 'out', osd => osd.reweight === 0],
  ].flatMap(([kind, word, holds]) => {
    const number = node.osds.filter(holds).length;
    return number === 0 ? [] : [[kind, isOsd(node) ? word : `${number} ${word}`]];
  });
}

const stateBadges = node => states(node).map(state => badge(...state));
const used = node => fill(node.utilization / 100, `Use of ${node.name}`);
const latency = node => (node.status === 'up' ? node.commit_latency_ms : null);
const markButtons = node => markActions(node).map(({ label, run }) => button(label, run));

function Tree({ nodes }) {
  const [chosen, setChosen] = useState({});
  const top = nodes[0]?.ancestors.length;
  const isOpen = node => chosen[node.id] ?? (node.type !== 'host' || nodes.length <= EXPANDED_NODES_MAX);
  const toggle = node => {
    const [label, icon] = isOpen(node) ? ['Collapse', 'chevron-down'] : ['Expand', 'chevron-right'];
    return button(label, () => setChosen({ ...chosen, [node.id]: !isOpen(node) }),
      { icon, kind: 'icon', name: `${label} ${node.name}` });
  };
  const name = (node, isFlat) => h('div.tree', { style: { '--depth': isFlat ? 0 : node.ancestors.length - top } },
    !isFlat && h('span.toggle', {}, !isOsd(node) && toggle(node)),
    nodeLink(node),
    h('span.minor.text-body-secondary', {}, isOsd(node) ? isFlat && node.ancestors.at(-1)?.name : node.type));
  return table({
    title: 'CRUSH tree',
    rows: nodes,
    collapsed: node => !node.ancestors.slice(top).every(isOpen),
    name: node => node.name,
    rowKey: node => `${place(node)} / ${node.name}`,
    columns: [
      { title: 'Name', value: node => `${node.name} ${place(node)}`, cell: name },
      { title: 'State', value: node => states(node).map(([, text]) => text).join(' '), cell: stateBadges, wrap: true },
      { title: 'Class', value: node => node.device_class, minor: true },
      { title: 'Used', value: node => node.utilization / 100, format: percent, cell: used },
      { title: 'Free', value: node => 1024 * node.kb_avail, format: bytes, numeric: true, minor: true },
      { title: 'PGs', value: node => (node.status === 'up' ? node.pgs : null), numeric: true, minor: true },
      { title: 'Latency', value: latency, format: milliseconds, numeric: true, minor: true },
    ],
    actions: may('osd', 'update') && (node => node.type !== 'root' && markActions(node)),
  });
}

const usage = node => [
  ['State', stateBadges(node)],
  ['Used', bytes(1024 * node.kb_used), used(node)],
  ['Free', bytes(1024 * node.kb_avail), `of ${bytes(1024 * node.kb)}`],
];

export const osds = {
  path: '/osds', title: TITLE, group: 'Cluster', icon: 'hdd-stack', scope: 'osd',
  load: () => Promise.all([loadTree(), get('api/osd/flags')]),
  view: ({ data: [nodes, flags] }) => [
    heading(TITLE, {
      note: `${plural(distinct(nodes.filter(isOsd)), 'OSD')} on `
        + plural(distinct(nodes.filter(node => node.type === 'host')), 'host'),
      actions: [
        maintenanceFlags(flags).map(flag => badge('warning', flag)),
        may('osd', 'update') && button('Flags', () => editFlags(flags), { icon: 'flag' }),
      ],
    }),
    may('hosts') && h(Servers),
    h(Tree, { nodes }),
  ],
};

export const server = {
  path: '/osds/host/:name', title: TITLE, scope: 'hosts',
  view: ({ params: { name } }) => h(Server, { name, trail: TRAIL }),
};

export const crushBucket = {
  path: '/osds/crush/:name', title: TITLE, scope: 'osd',
  async load({ params }) {
    const nodes = await loadTree();
    const bucket = find(nodes, params.name);
    return { bucket, below: nodes.filter(node => node.ancestors.includes(bucket)) };
  },
  view: ({ data: { bucket, below } }) => [
    heading(`${bucket.type} ${bucket.name}`, { trail: TRAIL, actions: may('osd', 'update') && markButtons(bucket) }),
    figures(usage(bucket)),
    h(Tree, { nodes: below }),
  ],
};

export const osd = {
  path: '/osds/:id', title: 'OSD', scope: 'osd',
  load: ({ params: { id } }) => Promise.all([
    loadTree().then(all => find(all, `osd.${id}`)),
    ...[url`osd/${id}`, url`osd/${id}/devices`, url`pg?osd=${id}&limit=1`, url`health/problems?osd=${id}`]
      .map(path => get(`api/${path}`)),
  ]),
  view: ({ data: [node, { osd_map: entry, osd_metadata: metadata }, devices, pgs, { problems }] }) => [
    heading(node.name, {
      trail: TRAIL,
      actions: may('osd', 'update') && [
        button('Scrub', () => scrub(node)),
        button('Reweight', () => reweight(node)),
        button('Change CRUSH weight', () => changeWeight(node)),
        markButtons(node),
      ],
    }),
    figures([
      ...(node.kb > 0 ? usage(node) : usage(node).slice(0, 1)),
      [node.status === 'up' ? 'PGs' : 'PGs that belong on it', count(pgs.total),
        link(`#/pgs?osd=${node.id}`, 'List them')],
      node.status === 'up' && ['Commit latency', milliseconds(latency(node) ?? 0)],
    ]),
    problems.map(problem => problemCard(problem)),
    may('hosts') && h(OsdServer, { id: node.id }),
    devices.length > 0 && diskTable(devices),
    columns(
      card('Placement', facts([
        ...node.ancestors.map(one => [`CRUSH ${one.type}`, nodeLink(one)]),
        ['Device class', node.device_class || 'none'],
        ['CRUSH weight', node.crush_weight.toFixed(5)],
        ['Reweight', node.reweight.toFixed(5)],
        ['Public address', entry.public_addr],
        ['Cluster address', entry.cluster_addr],
        ['UUID', entry.uuid],
      ])),
      card('Daemon', facts(Object.entries(metadata).filter(([, value]) => value !== '')))),
  ],
};
