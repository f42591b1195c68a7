// The dialogs that change users and roles. Each resolves with true if it has made its change.
import * as accounts from '../api/accounts.js';
import {ApiError, currentUser} from '../api/gateway.js';
import {explainUnconfirmed} from '../api/writes.js';
import {parseKey, printName} from '../data/escapes.js';
import {SCOPES, TYPES, permissionOf} from '../data/permissions.js';
import {openForm, toast} from '../widgets/dialog.js';
import {h} from '../widgets/dom.js';
import {PLAIN, field} from '../widgets/parts.js';
import {nameText, permissionText} from './names.js';

/** @typedef {import('../widgets/dom.js').Child} Child */

/** @param {unknown} error  @param {boolean} isRetry of an unconfirmed change  @returns {never} */
function explain(error, isRetry) {
  if (!(error instanceof ApiError)) throw error;
  if (/invalid auth management/.test(error.message)) {
    throw new Error('The user root and its role must stay while authentication is on.');
  }
  if (isRetry && /already exists|not found|not granted/.test(error.message)) {
    throw new Error(`${error.message}. The earlier try may have worked. Cancel, and check.`);
  }
  return explainUnconfirmed(error);
}

/**
 * @param {string} action  @param {Child} body  @param {() => Promise<unknown>} change
 * @param {string} report
 */
function ask(action, body, change, report, isDangerous = false) {
  let isRetry = false;
  return openForm({
    title: isDangerous ? `${action}?` : action, body, action, isDangerous,
    submit: () => change().then(() => toast(report), (error) => {
      isRetry ||= error.isUncertain;
      explain(error, isRetry);
    }),
  });
}

/** @param {'User' | 'Role'} kind  @param {string} name */
const subject = (kind, name) => h('p.subject', {}, `${kind} `, nameText(name));

/** @param {string} name  @param {[value: string, label: string][]} options */
const select = (name, options, autofocus = false) => h('select', {name, autofocus},
  options.map(([value, label]) => h('option', {value}, label)));

function nameField() {
  const input = h('input', {name: 'name', autofocus: true, ...PLAIN});
  const read = () => {
    if (input.value.trim() === '') throw new Error('Enter a name.');
    // A login takes the name as it is typed, so no dialog may change it.
    if (input.value.trim() !== input.value) throw new Error('Remove the blanks around the name.');
    return input.value;
  };
  return {element: field('Name', input), read};
}

/** @param {boolean} autofocus */
function passwordFields(autofocus) {
  const common = {type: 'password', autocomplete: 'new-password'};
  const first = h('input', {name: 'password', autofocus, ...common});
  const second = h('input', {name: 'again', ...common});
  const read = () => {
    if (first.value === '') throw new Error('Enter a password.');
    if (first.value !== second.value) throw new Error('The two passwords differ.');
    return first.value;
  };
  return {element: h('div.stack', {}, field('Password', first), field('Once more', second)), read};
}

export function addUser() {
  const [name, password] = [nameField(), passwordFields(false)];
  const hasNone = h('input', {type: 'checkbox'});
  hasNone.onchange = () => (password.element.hidden = hasNone.checked);
  return ask('Create a user',
    [name.element, password.element,
      h('label.check', {}, hasNone, 'No password: the user logs in with a certificate')],
    async () => accounts.addUser(name.read(), hasNone.checked ? null : password.read()),
    'Created the user. It has no role yet.');
}

/** @param {string} user */
export function setPassword(user) {
  const password = passwordFields(true);
  return ask('Change the password',
    [subject('User', user), password.element, h('p.muted', {}, 'Its tokens become invalid.')],
    async () => accounts.setPassword(user, password.read()), 'Changed the password.');
}

/** @param {string} user */
const ownWarning = (user) =>
  user === currentUser() && h('p', {}, 'You are logged in as this user.');

/** @param {string} user */
export const deleteUser = (user) => ask('Delete the user',
  [subject('User', user), h('p', {}, 'Its clients lose their access. Its keys stay.'),
    ownWarning(user)],
  () => accounts.deleteUser(user), 'Deleted the user.', true);

/** @param {string} user  @param {string[]} roles that the user lacks */
export function grantRole(user, roles) {
  const role = select('role', [['', 'Choose a role'],
    ...roles.map((name) => /** @type {[string, string]} */ ([name, printName(name)]))], true);
  return ask('Grant a role', [subject('User', user), field('Role', role)], async () => {
    if (role.value === '') throw new Error('Choose a role.');
    await accounts.grantRole(user, role.value);
  }, 'Granted the role.');
}

/** @param {string} user  @param {string} role */
export const revokeRole = (user, role) => ask('Revoke the role',
  [subject('User', user), h('p', {}, 'The user loses the role ', nameText(role), '.'),
    ownWarning(user)],
  () => accounts.revokeRole(user, role), 'Revoked the role.', true);

export function addRole() {
  const name = nameField();
  return ask('Create a role', name.element, async () => accounts.addRole(name.read()),
    'Created the role.');
}

/** @param {string} role */
export const deleteRole = (role) => ask('Delete the role',
  [subject('Role', role), h('p', {}, 'Every user with this role loses its permissions.')],
  () => accounts.deleteRole(role), 'Deleted the role.', true);

/** @param {string} role */
export function grantPermission(role) {
  const type = select('type', Object.entries(TYPES));
  const scope = select('scope', Object.entries(SCOPES));
  const key = h('input.key', {name: 'key', autofocus: true, ...PLAIN});
  const end = h('input.key', {name: 'end', ...PLAIN});
  const keyField = field('Key', key, 'A prefix is literal: app also covers apple; app/ does not.');
  const endField = field('End', end, 'The first key that is not covered.');
  const showFields = () => {
    keyField.hidden = scope.value === 'all';
    endField.hidden = scope.value !== 'range';
  };
  scope.onchange = showFields;
  showFields();
  const permission = () => permissionOf(type.value,
    /** @type {import('../data/permissions.js').Scope} */ (scope.value),
    parseKey(key.value), parseKey(end.value));
  return ask('Grant a permission',
    [subject('Role', role), field('Allow', type, 'This replaces a permission for the same keys.'),
      field('For', scope), keyField, endField],
    async () => accounts.grantPermission(role, permission()), 'Granted the permission.');
}

/** @param {string} role  @param {import('../data/permissions.js').Permission} permission */
export const revokePermission = (role, permission) => ask('Revoke the permission',
  [subject('Role', role), h('p.permission', {}, permissionText(permission))],
  () => accounts.revokePermission(role, permission), 'Revoked the permission.', true);
