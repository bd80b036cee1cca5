import {actionBar} from './dialog.js';
import {badge, element, renew} from './elements.js';
import {bytes, duration} from './format.js';
import {moveList} from './moves.js';
import {link} from './place.js';
import {isDown, pulse} from './pulse.js';
import {ask} from './server.js';
import {settings} from './settings.js';
import {Table} from './table.js';

function isSilent(broker) {
  return !broker.answers || !broker.fenced && isDown(broker.id);
}

function state(broker) {
  return isSilent(broker) ? badge('does not answer', 'bad') : broker.fenced ? badge('fenced', 'warning') : badge('running', 'good');
}

function diskUse({totalBytes, freeBytes}) {
  const used = totalBytes - freeBytes;
  return [`${bytes(used)} of ${bytes(totalBytes)} `,
    element('meter', {min: 0, max: totalBytes, value: used, high: 0.85 * totalBytes, optimum: 0, 'aria-label': 'used'})];
}

/** The brokers and their log directories. */
export function brokerList() {
  const cards = element('div.cards');
  const dirs = new Table([
    {title: 'Broker', value: dir => dir.broker, number: true},
    {title: 'Directory', value: dir => dir.path, show: dir => element('code', {}, dir.path), wide: true},
    {title: 'State', value: dir => dir.error ?? '', show: dir => dir.error ? badge(dir.error, 'bad') : dir.cordoned ? badge('takes no new replicas', 'warning') : badge('online', 'good')},
    {title: 'Replicas', value: dir => dir.replicas, number: true},
    {title: 'Size', value: dir => dir.sizeBytes, show: dir => bytes(dir.sizeBytes), number: true},
    {title: 'Disk free', value: dir => dir.freeBytes, show: dir => bytes(dir.freeBytes), number: true},
    {title: 'Disk used', value: dir => dir.totalBytes > 0 ? 1 - dir.freeBytes / dir.totalBytes : null, show: dir => dir.totalBytes > 0 ? diskUse(dir) : '–', number: true},
  ], {label: 'Log directories', sort: 'Broker'});
  const moves = moveList();
  let cluster = null;
  return {
    title: 'Brokers',
    element: element('div', {}, element('h1', {}, 'Brokers'), cards, element('h2', {}, 'Log directories'), dirs.element, moves.element),
    everyMs: 5_000,
    async refresh() {
      cluster = await ask('cluster');
      this.measured();
      // Only an active controller knows the moves, and the request would wait for one.
      moves.element.hidden = pulse?.controller === 'none';
      if (!moves.element.hidden) {
        await moves.refresh();
      }
    },
    measured() {
      if (cluster) {
        renew(cards, cluster.brokers.map(broker => card(broker, cluster)));
        dirs.update(cluster.brokers.filter(broker => !isSilent(broker)).flatMap(broker => broker.logDirs.map(dir => ({...dir, broker: broker.id}))));
      }
    },
  };
}

function card(broker, cluster) {
  const facts = {
    'Address': broker.address,
    'Version': broker.version ?? '–',
    'Uptime': duration(broker.upMs),
    'Rack': broker.rack,
    'Replicas': broker.answers && !cluster.restricted ? broker.logDirs.reduce((sum, dir) => sum + dir.replicas, 0) : '–',
  };
  return element(isSilent(broker) ? 'section.card.bad' : 'section.card', {},
    element('h2', {}, element('a', {href: link(['brokers', broker.id])}, `Broker ${broker.id}`), ' ', state(broker), ' ',
      cluster.controller === broker.id && pulse?.controller !== 'none' ? badge('active controller', 'info') : null),
    element('dl', {}, Object.entries(facts).filter(([, value]) => value !== null).map(([name, value]) =>
      [element('dt', {}, name), element('dd', {}, value)])),
    element('a', {href: link(['brokers', broker.id])}, 'Configs'));
}

/** The settings of one broker. */
export function broker(id) {
  const table = settings('broker', id);
  return {
    title: `Broker ${id}`,
    element: element('div', {}, element('h1', {}, element('a', {href: link(['brokers'])}, 'Brokers'), ` / Broker ${id}`),
      element('h2', {}, 'Configs'), actionBar({}, {isAdministration: true}), table.element),
    everyMs: 30_000,
    refresh: () => table.show(),
  };
}
