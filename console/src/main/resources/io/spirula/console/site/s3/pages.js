import { h } from '../ui/view.js';
import { card, heading } from '../ui/widgets.js';
import { bucketsPage } from './buckets.js';
import { encryptionPage } from './encryption.js';
import { scopeOf } from './gateway.js';
import { objectPage } from './object.js';
import { objectsPage } from './objects.js';
import { policiesPage } from './policies.js';
import { rulesPages } from './rules.js';
import { settingsPage } from './settings.js';
import { sitesPage } from './sites.js';
import { userPage, usersPage } from './users.js';

const NOT_CONNECTED = Symbol('not connected');

const howToConnect = title => [heading(title), card('No gateway is connected', [
  h('p', {}, 'Create a user for the console, and tell the manager where a gateway listens:'),
  h('pre', {}, "radosgw-admin user create --uid=console --display-name=Console --admin --caps='user-policy=*' |\n"
    + '    ceph dashboard connect-rgw http://GATEWAY:7480 -i -'),
])];

export const pages = [
  bucketsPage, objectsPage, objectPage, settingsPage, ...rulesPages, usersPage, userPage, policiesPage, sitesPage,
  encryptionPage,
].map(({ capability, load, view, ...page }) => ({
  ...page,
  group: page.icon && 'Object storage',
  get scope() {
    return capability ? scopeOf(capability) : 'rgw';
  },
  load: address => load(address).catch(e => (e.code === 'not_connected' ? NOT_CONNECTED : Promise.reject(e))),
  view: props => (props.data === NOT_CONNECTED ? howToConnect(page.title) : h(view, props)),
}));
