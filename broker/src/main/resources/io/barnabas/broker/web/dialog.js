// The dialog of an action: a form, then perhaps a question, then the result.
import {element, fill} from './elements.js';
import {ask} from './server.js';

/** @typedef {Record<string, string>} Values */
/** @typedef {{question: (Node | string | null)[], label: string, run: () => Promise<string>}} Confirmation */
/** @typedef {(values: Values) => Promise<string | Confirmation>} Step a string is the result */

/** @type {Promise<{actions: boolean, registry: boolean}> | null} */
let known = null;

// A form must not stay above a view that it is not about.
addEventListener('hashchange', () => document.querySelector('dialog form:not([aria-busy])')?.closest('dialog')?.close());

/** What the node lets this page do. */
export function features() {
  known ??= ask('features').catch(() => {
    known = null;
    return {actions: false, registry: false};
  });
  return known;
}

/**
 * The buttons of a view. They appear only if actions are on.
 *
 * @param {Record<string, () => unknown>} buttons by their labels
 */
export function actionBar(buttons) {
  const bar = element('div.action-bar', {hidden: true},
    Object.entries(buttons).map(([label, click]) => element('button.button', {type: 'button', click}, label)));
  features().then(({actions}) => bar.hidden = !actions);
  return bar;
}

/**
 * @param {string} label
 * @param {string} name
 * @param {object} [properties]
 * @param {string} [tag]
 */
export function field(label, name, properties = {}, tag = 'input') {
  return element('label', {}, element('span', {}, label), element(tag, {name, spellcheck: 'false', autocomplete: 'off', ...properties}));
}

/**
 * @param {string} label
 * @param {string} name
 * @param {[string, string][]} options each with its value and its text
 */
export function select(label, name, options) {
  return element('label', {}, element('span', {}, label),
    element('select', {name}, options.map(([value, text]) => element('option', {value}, text))));
}

/** @param {HTMLElement} form */
export function valuesOf(form) {
  return /** @type {Values} */ (Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (form))));
}

/** @param {unknown} error */
export function problemOf(error) {
  return element('p.notice.bad', {}, error instanceof Error ? error.message : String(error));
}

/**
 * @param {string} title
 * @param {(Node | null)[]} fields
 * @param {string} label of the button that submits them
 * @param {Step} step
 */
export function openDialog(title, fields, label, step) {
  const heading = element('h2', {id: 'dialog-title'}, title);
  // A request that was sent cannot be cancelled, so the dialog stays to tell its result.
  const isBusy = () => dialog.querySelector('[aria-busy]') !== null;
  const dialog = /** @type {HTMLDialogElement} */ (element('dialog.card', {
    'aria-labelledby': 'dialog-title',
    cancel: (/** @type {Event} */ event) => isBusy() && event.preventDefault(),
    // Browsers do not let a page refuse a second Escape.
    close: () => isBusy() ? dialog.showModal() : dialog.remove(),
  }));
  const closer = (/** @type {string} */ text) => element('button.button', {type: 'button', click: () => isBusy() || dialog.close()}, text);

  /**
   * @param {(Node | string | null)[]} content
   * @param {HTMLElement} submit
   * @param {Step} next
   */
  function show(content, submit, next) {
    const problem = element('div', {role: 'alert'});
    const cancel = closer('Cancel');
    const form = element('form', {}, content, problem, element('div.action-bar', {}, cancel, submit));
    form.addEventListener('submit', async event => {
      event.preventDefault();
      // A second click must not write a second record.
      if (form.hasAttribute('aria-busy')) {
        return;
      }
      form.setAttribute('aria-busy', 'true');
      try {
        advance(await next(valuesOf(form)));
      } catch (error) {
        fill(problem, problemOf(error));
      }
      form.removeAttribute('aria-busy');
    });
    fill(dialog, heading, form);
    return cancel;
  }

  /** @param {string | Confirmation} outcome */
  function advance(outcome) {
    if (typeof outcome === 'string') {
      const close = closer('Close');
      fill(dialog, heading, element('p', {role: 'status'}, outcome), element('div.action-bar', {}, close));
      close.focus();
      dispatchEvent(new Event('cluster-changed'));
    } else {
      // An Enter too many must destroy nothing.
      show(outcome.question, element('button.button.danger', {}, outcome.label), outcome.run).focus();
    }
  }

  show(fields, element('button.button.primary', {}, label), step);
  document.body.append(dialog);
  dialog.showModal();
}
