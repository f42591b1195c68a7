// The login. It covers the page, which keeps its state: an unsaved edit outlasts an expired token.
import {ApiError, callOnce, currentUser, setLogin} from './api/gateway.js';
import {byId, h, show} from './widgets/dom.js';
import {field, messageOf} from './widgets/parts.js';

/** Reloading drops everything that the user has seen. */
export function logOut() {
  setLogin(null);
  location.replace('./');
}

/** @param {string} name  @param {string} password */
async function authenticate(name, password) {
  try {
    const {token} = await callOnce('auth/authenticate', {name, password}, {token: ''});
    return {user: name, token: String(token)};
  } catch (error) {
    if (error instanceof ApiError && /not enabled/.test(error.message)) return null;
    throw error;
  }
}

/** @param {unknown} error */
function refusalOf(error) {
  if (error instanceof ApiError && error.isUncertain) {
    return `${messageOf(error)} A login needs a member that has a leader.`;
  }
  const message = messageOf(error);
  return /authentication failed/i.test(message) ? 'The name or the password is wrong.' : message;
}

/** @returns {Promise<void>} resolves once the same user has logged in; another gets a new page */
export function askForLogin() {
  const before = currentUser();
  const name = h('input', {name: 'user', autocomplete: 'username', autocapitalize: 'none',
    required: true, value: before, autofocus: before === null});
  const password = h('input', {name: 'password', type: 'password',
    autocomplete: 'current-password', autofocus: before !== null});
  const problem = h('p.problem', {role: 'alert'});
  const submit = h('button.primary', {}, 'Log in');
  const form = h('form.card', {},
    h('img', {src: 'logo.svg', alt: ''}),
    h('h1', {}, 'Log in to Quorate'),
    h('p.muted', {}, before === null ? 'The console shows what your roles allow.' :
      // The member does not tell the cause to a client without a valid token.
      'Your session has expired, the member has restarted, or your user was changed or deleted. ' +
      'Log in again to continue.'),
    field('User', name), field('Password', password), problem, submit);
  const dialog = h('dialog.login', {'aria-label': 'Log in', closedby: 'none'}, form);
  // Browsers that do not know "closedby" close the dialog with the Escape key.
  dialog.onclose = () => dialog.isConnected && dialog.showModal();
  byId('app').classList.add('covered');
  document.body.append(dialog);
  dialog.showModal();

  return new Promise((resolve) => {
    form.onsubmit = async (/** @type {Event} */ event) => {
      event.preventDefault();
      submit.disabled = true;
      show(problem);
      try {
        setLogin(await authenticate(name.value, password.value));
      } catch (error) {
        show(problem, refusalOf(error));
        submit.disabled = false;
        return password.select();
      }
      // The browser asks before it drops an unsaved edit. The former user can then log in again.
      submit.disabled = false;
      if (before !== null && currentUser() !== before) return location.reload();
      byId('app').classList.remove('covered');
      dialog.close();
      dialog.remove();
      resolve();
    };
  });
}
