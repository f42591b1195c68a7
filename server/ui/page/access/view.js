// The view "Access": the users with their roles, and the roles with their permissions.
import {listRoles, listUsers, readAuthStatus, readRole, readUser} from '../api/accounts.js';
import {ApiError, currentUser} from '../api/gateway.js';
import {repeat} from '../api/pace.js';
import {pulse} from '../api/pulse.js';
import {printName} from '../data/escapes.js';
import {h, show} from '../widgets/dom.js';
import {icon} from '../widgets/icons.js';
import {badge, button, errorState, iconButton, notice} from '../widgets/parts.js';
import * as dialogs from './dialogs.js';
import {ListCard} from './list_card.js';
import {nameText, permissionText} from './names.js';

/** @typedef {import('../widgets/dom.js').Child} Child */

const REFRESH_MS = 2000;

export class AccessView {
  remark = h('div.findings');
  /** Of the users and roles that are shown. A restored store may use a revision again. */
  revision = '';
  isEnabled = true;
  /** False if the user sees only itself and its roles. */
  isRoot = false;
  /** @type {string[] | null} The roles of the user root, if it exists and authentication is off. */
  rolesOfRoot = null;
  /** @type {unknown} */
  error = null;
  reading = Promise.resolve();

  /** @param {AbortSignal} signal aborts when the view goes */
  constructor(signal) {
    this.options = {signal};
    this.users = new ListCard('Users', (name) => readUser(name, {signal}), this.user.bind(this));
    this.roles = new ListCard('Roles', (name) => readRole(name, {signal}), this.role.bind(this));
    this.element = h('div.access', {}, h('h1.unseen', {}, 'Access'), this.remark,
      this.users.element, this.roles.element);
    repeat(REFRESH_MS, () => this.refresh(), signal);
  }

  /** Readings take turns, so an old response never replaces a newer one. */
  refresh() {
    return (this.reading = this.reading.then(async () => {
      this.error = await this.read().then(() => null, (error) => error);
      this.draw();
    }));
  }

  async read() {
    const {isEnabled, revision: ofStore} = await readAuthStatus(this.options);
    const revision = `${pulse.restarts} ${ofStore}`;
    if (revision === this.revision && isEnabled === this.isEnabled) return;
    const [users, roles] = await this.readNames();
    this.rolesOfRoot =
      !isEnabled && users.includes('root') ? (await readUser('root', this.options)).roles : null;
    this.isEnabled = isEnabled;
    const results = await Promise.all([this.users.take(users), this.roles.take(roles)]);
    this.revision = results.every(Boolean) ? revision : '';
  }

  async readNames() {
    try {
      const names = [await listUsers(this.options), await listRoles(this.options)];
      this.isRoot = true;
      return names;
    } catch (error) {
      const user = currentUser();
      if (!(error instanceof ApiError && error.isDenied) || user === null) throw error;
      this.isRoot = false;
      return [[user], (await readUser(user, this.options)).roles];
    }
  }

  /** @param {() => Promise<boolean>} dialog  @returns a handler of clicks */
  change(dialog) {
    return async () => await dialog() && this.refresh();
  }

  /** @param {string} symbol  @param {string} label  @param {() => Promise<boolean>} dialog */
  tool(symbol, label, dialog) {
    return this.isRoot && iconButton(symbol, label, this.change(dialog));
  }

  /** @param {import('../api/accounts.js').User} user  @returns {Child} */
  user({name, roles}) {
    const shown = printName(name);
    const lacking = [...new Set([...this.roles.names, 'root'])].filter((r) => !roles.includes(r));
    return [
      h('div.account', {}, icon('user'), h('strong.grow', {}, nameText(name)),
        name === currentUser() && badge('You'),
        lacking.length > 0 &&
          this.tool('plus', `Grant a role to ${shown}`, () => dialogs.grantRole(name, lacking)),
        this.tool('lock', `Change the password of ${shown}`, () => dialogs.setPassword(name)),
        this.tool('delete', `Delete the user ${shown}`, () => dialogs.deleteUser(name))),
      h('div.grants.chips', {}, roles.length === 0 && h('span.muted', {}, 'No role'),
        roles.map((role) => h('span.chip', {'data-id': role}, nameText(role),
          this.tool('close', `Revoke ${printName(role)} from ${shown}`,
            () => dialogs.revokeRole(name, role))))),
    ];
  }

  /** @param {import('../api/accounts.js').Role} role  @returns {Child} */
  role({name, permissions}) {
    const shown = printName(name);
    return [
      h('div.account', {}, icon('access'), h('strong.grow', {}, nameText(name)),
        name !== 'root' &&
          this.tool('plus', `Grant a permission to ${shown}`, () => dialogs.grantPermission(name)),
        this.tool('delete', `Delete the role ${shown}`, () => dialogs.deleteRole(name))),
      h('div.grants', {},
        name === 'root' ? h('div.permission', {}, badge('Everything', 'bad'),
          h('span.grow', {}, 'All keys, users and members')) :
          permissions.length === 0 && h('span.muted', {}, 'No permission'),
        permissions.map((permission) => h('div.permission',
          {'data-id': JSON.stringify(permission)}, permissionText(permission),
          this.tool('close', 'Revoke this permission',
            () => dialogs.revokePermission(name, permission))))),
    ];
  }

  remarkOf() {
    if (this.error) return h('div.card', {}, errorState(this.error, () => this.refresh()));
    if (!this.isEnabled) {
      const first = !this.rolesOfRoot ? 'Create the user root with the role root, and run' :
        this.rolesOfRoot.includes('root') ? 'Run' : 'Grant the role root to the user root, and run';
      return notice({level: 'warning', title: 'Authentication is off',
        advice: `Everybody may do everything. ${first} “quoratectl auth enable”.`});
    }
    return !this.isRoot &&
      h('p.muted', {}, 'These are your own roles. Only root sees and changes all users and roles.');
  }

  draw() {
    show(this.remark, this.remarkOf());
    for (const card of [this.users, this.roles]) card.element.hidden = !card.items && !!this.error;
    /** @param {string} label  @param {() => Promise<boolean>} dialog */
    const add = (label, dialog) =>
      this.isRoot && button(label, this.change(dialog), {symbol: 'plus', class: 'primary'});
    show(this.users.tools, add('New user', dialogs.addUser));
    show(this.roles.tools, add('New role', dialogs.addRole));
  }
}
