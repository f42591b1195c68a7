// Shows users, roles and permissions. A name may hold any character, so it is escaped like a key.
import {fromText} from '../data/bytes.js';
import {SCOPES, TYPES, scopeOf} from '../data/permissions.js';
import {h} from '../widgets/dom.js';
import {badge, keyText} from '../widgets/parts.js';

/** @param {string} name */
export const nameText = (name) => keyText(fromText(name));

/** @param {import('../data/permissions.js').Permission} permission */
export function permissionText(permission) {
  const scope = scopeOf(permission);
  /** @param {string} key */
  const code = (key) => h('code', {}, keyText(key));
  const keys = scope === 'range' ?
    ['Keys from ', code(permission.key), ' to before ', code(permission.end)] :
    [`${SCOPES[scope]} `, scope !== 'all' && code(permission.key)];
  const level = permission.type === 'READ' ? 'accent' : 'warning';
  return [badge(TYPES[permission.type] ?? String(permission.type), level),
    h('span.grow', {}, keys)];
}
