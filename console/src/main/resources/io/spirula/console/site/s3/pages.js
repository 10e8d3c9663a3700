import { h } from '../ui/view.js';
import { bucketsPage } from './buckets.js';
import { connectionAdvice, isConnectionFailure } from './connection.js';
import { encryptionPage } from './encryption.js';
import { scopeOf } from './gateway.js';
import { objectPage } from './object.js';
import { objectsPage } from './objects.js';
import { policiesPage } from './policies.js';
import { replicationPage } from './replication.js';
import { rulesPages } from './rules.js';
import { settingsPage } from './settings.js';
import { sitesPage } from './sites.js';
import { userPage, usersPage } from './users.js';

export const pages = [
  bucketsPage, objectsPage, objectPage, settingsPage, ...rulesPages, replicationPage, usersPage, userPage, policiesPage,
  sitesPage, encryptionPage,
].map(({ capability, load, view, ...page }) => ({
  ...page,
  group: page.icon && 'Object storage',
  get scope() {
    return capability ? scopeOf(capability) : 'rgw';
  },
  load: address => load(address).catch(error => (isConnectionFailure(error) ? error : Promise.reject(error))),
  view: props => (props.data instanceof Error ? connectionAdvice(page.title, props.data) : h(view, props)),
}));
