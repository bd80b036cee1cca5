import {send} from './session.js';

/** Sends a request to the broker. Throws an Error with a sentence for the user. */
export async function ask(question, parameters = {}) {
  let answer;
  try {
    answer = await send(`/api/${question}?${new URLSearchParams(parameters)}`);
  } catch {
    throw new Error('The broker does not answer. This page tries again until it does.');
  }
  const body = await answer.json().catch(() => ({error: `The broker answers with status ${answer.status}.`}));
  if (!answer.ok) {
    throw Object.assign(new Error(body.error), {status: answer.status, accepts: body.accepts});
  }
  return body;
}
