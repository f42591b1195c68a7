// Modal dialogs. The browser keeps the focus inside, closes them with Escape, and returns the
// focus.
import {byId, h, show} from './dom.js';
import {button, iconButton, messageOf} from './parts.js';

/** @typedef {import('./dom.js').Child} Child */

const TOAST_MS = 12_000;
let toastTimer = 0;

/**
 * @typedef {object} Form
 * @property {string} title
 * @property {Child} body
 * @property {string} action The label of the button that submits.
 * @property {() => Promise<boolean | void>} submit An error or false keeps the dialog open.
 * @property {boolean} [isDangerous] The focus then begins on Cancel.
 * @property {() => boolean} [hasUnsavedInput] Escape then leaves the dialog open.
 */

/** @param {Form} form  @returns {Promise<boolean>} true if it was submitted with success */
export function openForm({title, body, action, submit, isDangerous = false, hasUnsavedInput}) {
  const problem = h('p.problem', {role: 'alert'});
  const cancel = button('Cancel', () => dialog.close(), {autofocus: isDangerous});
  const accept = h('button', {class: isDangerous ? 'danger' : 'primary'}, action);
  const form = h('form', {}, h('h2', {}, title), h('div.dialog-body', {}, body), problem,
    h('div.dialog-foot', {}, cancel, accept));
  const dialog = h('dialog.form', {'aria-label': title}, form);
  if (!form.querySelector('[autofocus]')) accept.autofocus = true;

  form.onsubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (cancel.disabled) return;
    cancel.disabled = true;
    accept.setAttribute('aria-busy', 'true');
    show(problem);
    try {
      if (await submit() !== false) dialog.close('done');
    } catch (error) {
      show(problem, messageOf(error));
    }
    cancel.disabled = false;
    accept.removeAttribute('aria-busy');
  };
  dialog.onkeydown = (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      form.requestSubmit();
    } else if (event.key === 'Escape' && (cancel.disabled || hasUnsavedInput?.())) {
      event.preventDefault();
      cancel.focus();
    }
  };
  byId('app').append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === 'done');
    };
  });
}

/**
 * Reports at the foot of the page for some seconds.
 * @param {...Child} content
 */
export function toast(...content) {
  const hide = () => show(byId('toast'));
  show(byId('toast'), h('div.toast', {}, ...content, iconButton('close', 'Dismiss', hide)));
  clearTimeout(toastTimer);
  toastTimer = setTimeout(hide, TOAST_MS);
}
