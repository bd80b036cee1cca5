import {createInterface} from 'node:readline';

/**
 * Serves ClientDriver. Each line of the input is a call in JSON, and gets a line as its answer.
 *
 * @template Client
 * @param {(url: string, login: string) => Client} connect makes a client with empty caches
 * @param {Record<string, (client: Client, call: any) => Promise<unknown>>} actions
 */
export async function serve(connect, actions) {
  for await (const line of createInterface({input: process.stdin})) {
    const call = JSON.parse(line);
    try {
      console.log(JSON.stringify({result: await actions[call.action](connect(call.url, call.login), call)}));
    } catch (error) {
      console.log(JSON.stringify({error: error.stack, status: error.status}));
    }
  }
}
