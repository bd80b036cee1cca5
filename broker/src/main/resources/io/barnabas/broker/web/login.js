import {element, fill} from './elements.js';
import {logIn, logOut, session} from './session.js';

/**
 * The form for the user name and the password of a Kafka user.
 *
 * @param {string[]} accepts "password", "token" or both
 */
export function loginForm(accepts) {
  const byPassword = accepts.includes('password');
  const byToken = accepts.includes('token');
  const user = /** @type {HTMLInputElement} */ (element('input', {name: 'user', autocomplete: 'username', required: !byToken}));
  const password = /** @type {HTMLInputElement} */ (
    element('input', {name: 'password', type: 'password', autocomplete: 'current-password', required: true}));
  const problem = element('div', {role: 'alert'});

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    try {
      await logIn(user.value.trim(), password.value);
      location.reload();
    } catch (error) {
      fill(problem, element('p.notice.bad', {}, error instanceof Error ? error.message : String(error)));
    }
  }

  return element('form.card.login', {submit},
    element('h1', {}, 'Log in'),
    element('p', {}, 'Log in as a Kafka user. You will see what this user may see.'),
    problem,
    byPassword ? element('label', {}, 'User', user) : null,
    element('label', {}, byPassword ? 'Password' : 'OAuth token', password),
    byPassword && byToken ? element('p.fine', {}, 'For an OAuth token, leave the user empty.') : null,
    element('button', {}, 'Log in'));
}

/** Who is logged in, and a button to log out; null if nobody is. */
export function visitor() {
  const known = session();
  return known && element('span.visitor', {}, element('span', {title: known.user}, known.user), element('button', {click: logOut}, 'Log out'));
}
