import { get, post, put } from '../api.js';
import { formDialog } from '../ui/dialog.js';
import { command } from './command.js';
import { askAndPreview, preview } from './what-if.js';

const FLAGS = {
  noout: 'OSDs that are down stay in, as during maintenance.',
  noin: 'OSDs that start are not marked in.',
  norebalance: 'Data that has all its copies does not move.',
  nobackfill: 'No backfill starts.',
  norecover: 'No recovery starts.',
  noscrub: 'No scrub starts.',
  'nodeep-scrub': 'No deep scrub starts.',
};

/** Returns the actions that take the OSDs of a node of the CRUSH tree out or in. */
export function markActions(node) {
  const ids = node.osds.map(osd => `${osd.id}`);
  const action = (label, mark) => ({
    label,
    run: () => preview(
      { title: `${label} ${node.name}`, words: ['osd', mark, ...ids], run: () => command(`osd ${mark}`, { ids }) }),
  });
  return [
    node.osds.some(osd => osd.reweight > 0) && action('Take out', 'out'),
    node.osds.some(osd => osd.reweight === 0) && action('Take in', 'in'),
  ].filter(Boolean);
}

const weightField = value => ({ type: 'number', min: 0, step: 'any', value: Number(value.toFixed(5)) });

export const changeWeight = ({ id, name, crush_weight: now }) => askAndPreview(`Change the CRUSH weight of ${name}`,
  { label: 'CRUSH weight', ...weightField(now), help: 'Usually the size of the disk in TiB.' },
  weight => ({
    words: ['osd', 'crush', 'reweight', name, weight], run: () => put(`api/osd/${id}/crush_weight`, { weight }),
  }));

export const reweight = ({ id, name, reweight: now }) => askAndPreview(`Reweight ${name}`,
  { label: 'Reweight', ...weightField(now), max: 1, help: 'The share of its data that the OSD keeps, from 0 to 1.' },
  weight => ({ words: ['osd', 'reweight', id, weight], run: () => post(`api/osd/${id}/reweight`, { weight }) }));

export const scrub = ({ id, name }) => formDialog({
  title: `Scrub ${name}`,
  fields: [{ name: 'deep', label: 'Read all data, too (deep scrub)', type: 'checkbox' }],
  submit: 'Scrub',
  run: values => post(`api/osd/${id}/scrub`, values),
  done: `Asked ${name} to scrub.`,
});

export const maintenanceFlags = flags => flags.filter(flag => flag in FLAGS);

export const editFlags = before => formDialog({
  title: 'Flags of all OSDs',
  fields: Object.entries(FLAGS).map(([name, help]) =>
    ({ name, label: name, help, type: 'checkbox', value: before.includes(name) })),
  async run(values) {
    const changed = Object.keys(FLAGS).filter(flag => values[flag] !== before.includes(flag));
    const kept = (await get('api/osd/flags')).filter(flag => !changed.includes(flag));
    await put('api/osd/flags', { flags: [...kept, ...changed.filter(flag => values[flag])] });
  },
});
