import { get, post, put, remove, url } from '../api.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { toast } from '../ui/toast.js';
import { askAndPreview } from './what-if.js';

const APPLICATIONS = [['rbd', 'Images (rbd)'], ['rgw', 'S3 (rgw)'], ['cephfs', 'Files (cephfs)'], ['', 'None yet']];
const RULE_TYPES = { replicated: 1, erasure: 3 };
const AUTOSCALER = { name: 'pg_autoscale_mode', label: 'PG autoscaler', options: ['on', 'warn', 'off'] };

const ruleNames = async type =>
  (await get('api/crush_rule')).filter(rule => rule.type === RULE_TYPES[type]).map(rule => rule.rule_name);

/** Returns a warning if a pool, read with its statistics, has more copies or shards than failure domains. */
export const placementWarning = pool => pool.placed_size < pool.size
  && `The CRUSH rule of ${pool.pool_name} finds OSDs for only ${pool.placed_size} of its ${pool.size} `
  + `${pool.type === 'erasure' ? 'shards' : 'copies'}. Add failure domains, such as hosts, or choose another rule.`;

export async function createPool() {
  const [rules, profiles] = await Promise.all([ruleNames('replicated'), get('api/erasure_code_profile')]);
  const replicated = inputs => inputs.pool_type === 'replicated';
  const created = await formDialog({
    title: 'Create pool',
    fields: [
      { name: 'pool', label: 'Name', required: true },
      { name: 'application', label: 'Application', options: APPLICATIONS },
      { name: 'pool_type', label: 'Type', options: [['replicated', 'Replicated'], ['erasure', 'Erasure-coded']] },
      { name: 'size', label: 'Copies', type: 'number', min: 2, max: 10, placeholder: 'Default', when: replicated },
      { name: 'rule_name', label: 'CRUSH rule', options: rules, when: replicated },
      {
        name: 'erasure_code_profile', label: 'Profile', when: inputs => !replicated(inputs),
        options: profiles.map(({ name, k, m }) => [name, `${name} (${k} + ${m})`]),
      },
      { name: 'pg_num', label: 'Placement groups', type: 'number', min: 1, value: 32, required: true },
    ],
    submit: 'Create',
    run: ({ application, ...values }) => post('api/pool', {
      ...values,
      application_metadata: application ? [application] : [],
      flags: !replicated(values) && ['rbd', 'cephfs'].includes(application) ? ['ec_overwrites'] : [],
    }).then(() => values.pool),
    done: 'Created the pool.',
  });
  const warning = created && placementWarning(await get(url`api/pool/${created}?stats=true`));
  if (warning) {
    toast(warning, 'danger');
  }
}

/** Edits the settings that change no placement by themselves. Sends only those that the user has changed. */
export function editPool(pool) {
  const quota = { required: true, help: '0 means no limit.' };
  const before = { ...pool, compression_mode: pool.options.compression_mode ?? 'none' };
  return formDialog({
    title: `Edit ${pool.pool_name}`,
    fields: [
      { name: 'quota_max_bytes', label: 'Quota of bytes', type: 'size', ...quota },
      { name: 'quota_max_objects', label: 'Quota of objects', type: 'number', min: 0, ...quota },
      { name: 'compression_mode', label: 'Compression', options: ['none', 'passive', 'aggressive', 'force'] },
      AUTOSCALER,
    ].map(field => ({ ...field, value: before[field.name] })),
    run: values => put(url`api/pool/${pool.pool_name}`,
      Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== before[name]))),
    done: 'Saved the pool.',
  });
}

/** Changes size, min_size, pg_num or crush_rule after a preview. */
export async function changePlacement(pool, setting, label) {
  const name = pool.pool_name;
  const kind = setting === 'crush_rule' ? { options: await ruleNames(pool.type) } : { type: 'number', min: 1 };
  const help = setting === 'pg_num' && pool.pg_autoscale_mode === 'on' && 'The autoscaler may change it again.';
  await askAndPreview(`Change ${name}`, { label, value: pool[setting], help, ...kind }, value => ({
    words: ['osd', 'pool', 'set', name, setting, value], run: () => put(url`api/pool/${name}`, { [setting]: value }),
  }));
}

export const deletePool = name => deleteDialog({
  kind: 'pool',
  name,
  text: 'All data in the pool is lost. This cannot be undone.',
  run: () => remove(url`api/pool/${name}`),
  next: '#/pools',
});
