import { get } from '../api.js';
import { formDialog } from '../ui/dialog.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { heading } from '../ui/widgets.js';
import { command } from './command.js';

const target = ({ section, mask }) => (mask ? `${section}/${mask}` : section);
const defaultOf = option => `${option.daemon_default === '' ? option.default : option.daemon_default}`;
let known;

/** Sets an option, or changes the value that it has for one target. */
function edit(name, set) {
  const option = known.find(one => one.name === name);
  return formDialog({
    title: name,
    text: option && [
      h('p.mb-1', {}, option.desc), !option.can_update_at_runtime && 'Daemons read this option when they start.',
    ],
    fields: [
      {
        name: 'who', label: 'For', value: set ? target(set) : 'global', required: true, readonly: Boolean(set),
        help: 'Such as global, osd, osd.3 or osd/class:ssd.',
      },
      {
        name: 'value', label: 'Value', value: set?.value ?? defaultOf(option),
        options: option?.type === 'bool' ? ['true', 'false'] : option?.enum_values,
      },
    ],
    run: values => command('config set', { name, ...values }),
    done: answer => answer.status || `Set ${name}.`,
  });
}

const reset = set => formDialog({
  title: `Reset ${set.name}`,
  text: `The value "${set.value}" no longer applies to ${target(set)}.`,
  submit: 'Reset',
  run: () => command('config rm', { who: target(set), name: set.name }),
});

export const options = {
  path: '/options', title: 'Options', group: 'Administration', icon: 'sliders', scope: 'config-opt',
  async load() {
    known ??= await get('api/cluster_conf?used=true');
    return command('config dump');
  },
  view: ({ data }) => [
    heading('Options', { note: "The monitors' configuration. A daemon's ceph.conf overrides it." }),
    table({
      title: 'Set options',
      rows: data,
      pageSize: 15,
      name: set => `${set.name} for ${target(set)}`,
      empty: 'All options have their defaults.',
      columns: [
        { title: 'Name', value: set => set.name, wrap: true },
        { title: 'For', value: target },
        { title: 'Value', value: set => set.value, wrap: true },
      ],
      actions: set => [
        { label: 'Edit', icon: 'pencil', run: () => edit(set.name, set) },
        { label: 'Reset', icon: 'arrow-counterclockwise', run: () => reset(set) },
      ],
    }),
    table({
      title: 'All options',
      rows: known,
      pageSize: 15,
      columns: [
        { title: 'Name', value: option => option.name, wrap: true },
        { title: 'Default', value: defaultOf, wrap: true },
        { title: 'Description', value: option => option.desc, wrap: true, minor: true },
      ],
      actions: option => [{ label: 'Set', icon: 'pencil', run: () => edit(option.name) }],
    }),
  ],
};
