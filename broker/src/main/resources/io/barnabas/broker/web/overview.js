import {Chart} from './charts.js';
import {badge, element, emptyState, fill} from './elements.js';
import {diagnosis} from './findings.js';
import {atLeast, byteRate, bytes, count, counted, duration, rate} from './format.js';
import {migration} from './migration.js';
import {link} from './place.js';
import {ask} from './server.js';
import {groups, history, isLagKnown, rates} from './traffic.js';

const LISTED = 5;

/** The state of the whole cluster. */
export function overview() {
  const tiles = element('div.tiles');
  const notice = element('div');
  const problems = diagnosis();
  const charts = [
    new Chart('Throughput', [
      {key: 'bytesIn', label: 'written', color: 'first'},
      {key: 'bytesOut', label: 'read', color: 'second'},
    ], byteRate, 2),
    new Chart('Time to acknowledge a write', [
      {key: 'median', label: 'median', color: 'first'},
      {key: 'slow', label: '99 % within', color: 'third'},
    ], duration),
    new Chart('Lag of all groups', [{key: 'lag', label: 'records', color: 'fourth'}], count, 10, true),
  ];
  const move = migration();
  const busiest = element('section.card');
  const behind = element('section.card');

  return {
    title: 'Overview',
    element: element('div', {},
      element('h1.hidden', {}, 'Overview'), notice, problems.element, tiles, move.element,
      element('div.charts', {}, charts.map(chart => chart.element)),
      element('div.halves', {}, busiest, behind)),
    everyMs: 5_000,
    async refresh() {
      const [cluster, {topics}] = await Promise.all([ask('cluster'), ask('topics')]);
      problems.refresh(symptoms(cluster, topics));
      fill(notice, cluster.faultNotice ? element('p.notice.warning', {}, cluster.faultNotice) : null);
      fill(tiles, summary(cluster, topics));
      this.topics = topics;
      this.measured();
      await move.refresh();
    },
    measured() {
      charts.forEach(chart => chart.update(history));
      fill(busiest, element('h2', {}, 'Busiest topics'), this.topics ? busiestTopics(this.topics) : null);
      fill(behind, element('h2', {}, 'Groups furthest behind'), groups ? groupsBehind(groups) : null);
    },
  };
}

function sum(all, key) {
  return all.reduce((total, one) => total + one[key], 0);
}

function tile(title, value, detail, href) {
  return element('a.card.tile', {href}, element('span', {}, title), element('b', {}, value), element('small', {}, detail));
}

function summary(cluster, topics) {
  const visible = topics.filter(topic => !topic.internal);
  const dirs = cluster.brokers.flatMap(broker => broker.logDirs);
  const running = cluster.brokers.filter(broker => broker.answers).length;
  const uncounted = sum(visible, 'uncounted');
  const aboutRecords = uncounted ? `without ${counted(uncounted, 'partition')} that cannot be read now`
    : cluster.restricted ? 'in the topics that you may see' : `${bytes(sum(visible, 'sizeBytes'))} in the topics`;
  return [
    tile('Brokers', `${running} of ${cluster.brokers.length}`, running === cluster.brokers.length ? 'all running' : 'running', link(['brokers'])),
    tile('Topics', count(visible.length), `with ${counted(sum(visible, 'partitions'), 'partition')}`, link(['topics'])),
    tile('Records', atLeast(uncounted, count(sum(visible, 'records'))), aboutRecords, link(['topics'], {sort: '-Records'})),
    cluster.restricted ? tile('Disk', '–', 'Sizes need the permission to describe the cluster.', link(['brokers']))
      : tile('Disk', atLeast(running < cluster.brokers.length, bytes(sum(dirs, 'sizeBytes'))), `${bytes(leastFree(dirs))} free on the fullest disk`, link(['brokers'])),
  ];
}

function leastFree(dirs) {
  const known = dirs.map(dir => dir.freeBytes).filter(free => free >= 0);
  return known.length ? Math.min(...known) : null;
}

function symptoms(cluster, topics) {
  return [cluster.controller, cluster.brokers.map(broker => broker.answers),
    ['unreadable', 'unwritable', 'underReplicated'].map(key => sum(topics, key))].join();
}

function list(rows) {
  return element('ol.list', {}, rows.map(([name, href, value]) =>
    element('li', {}, element('a', {href}, name), element('span', {}, value))));
}

function busiestTopics(topics) {
  if (!topics.some(topic => !topic.internal)) {
    return emptyState('There are no topics yet.', 'Write the first record from a terminal:',
      'echo "hello, world" | bin/barnabas produce greetings');
  }
  const busy = [...rates ?? []].filter(([, one]) => one.bytesIn + one.bytesOut > 0)
    .sort(([, one], [, other]) => other.bytesIn + other.bytesOut - one.bytesIn - one.bytesOut);
  return busy.length
    ? list(busy.slice(0, LISTED).map(([name, one]) => [name, link(['topics', name]),
      `${rate(one.records).replace('/s', ' records/s')} · ${byteRate(one.bytesIn)} written · ${byteRate(one.bytesOut)} read`]))
    : emptyState(rates ? 'Nobody writes or reads at the moment.' : 'Measuring …');
}

function groupsBehind(answer) {
  const all = answer.groups;
  const gap = isLagKnown(answer) ? null : element('p.fine', {}, badge('incomplete', 'warning'), ' The lag of some groups cannot be read now.');
  if (!all.length && !gap) {
    return emptyState('There are no consumer groups yet.', 'A group appears when its first consumer joins:',
      'bin/barnabas consume --group readers greetings');
  }
  const behind = all.filter(group => group.lag > 0).sort((one, other) => other.lag - one.lag);
  return behind.length
    ? [list(behind.slice(0, LISTED).map(group => [group.id, link(['groups', group.id]), atLeast(group.incomplete, counted(group.lag, 'record'))])), gap]
    : gap ?? element('p.fine', {}, badge('up to date', 'good'), ` All ${counted(all.length, 'group')} have read everything.`);
}
