import {send} from './session.js';

/** Sends a request to the broker. Throws an Error with a sentence for the user. */
export async function ask(question, parameters = {}) {
  let answer;
  try {
    answer = await send(`/api/${question}?${new URLSearchParams(parameters)}`);
  } catch {
    throw new Error('The broker does not answer. This page tries again until it does.');
  }
  return bodyOf(answer);
}

/** Asks for a change, and returns the sentence about it. */
export async function act(action, form) {
  const unsure = 'The change may have been made all the same.';
  const answer = await send(`/api/actions/${action}`, 'POST', new URLSearchParams(form)).catch(() => {
    throw new Error(`The broker does not answer. ${unsure}`);
  });
  const body = await bodyOf(answer).catch(error => {
    throw error.status >= 500 ? new Error(`${error.message} ${unsure}`) : error;
  });
  return body.done;
}

async function bodyOf(answer) {
  const body = await answer.json().catch(() => ({error: `The broker answers with status ${answer.status}.`}));
  if (!answer.ok) {
    throw Object.assign(new Error(body.error), {status: answer.status, accepts: body.accepts});
  }
  return body;
}
