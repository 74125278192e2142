'use strict';
// Names come from the configuration and from other nodes. Always use textContent, to prevent HTML injection.
const SVG = 'http://www.w3.org/2000/svg';
const INTERVAL_MS = 3000;
const TIMEOUT_MS = 15000;
const NODE_RADIUS = 17;
const LINE_HEIGHT = 20;
const MAX_LABEL_LENGTH = 24;
const MAX_ID_IN_CIRCLE = 99;
// Above this many nodes, the ring shows only the faulty links of suspect nodes, and the matrices show symbols.
const MAX_DETAILED_NODES = 8;
// The states of a link, the best first.
const SYMBOLS = {UP: '·', DEGRADED: '!', DOWN: 'X', UNKNOWN: '?'};

function draw(parent, kind, attributes, text) {
  const element = document.createElementNS(SVG, kind);
  for (const name in attributes) {
    element.setAttribute(name, attributes[name]);
  }
  if (text !== undefined) {
    element.textContent = text;
  }
  parent.appendChild(element);
  return element;
}

function element(kind, text, className = '') {
  return Object.assign(document.createElement(kind), {textContent: text, className});
}

// Keeps both ends of a long name, because either may distinguish it. The table shows it in full.
function abbreviate(name) {
  const half = MAX_LABEL_LENGTH / 2;
  return name.length > MAX_LABEL_LENGTH ? name.slice(0, half) + '…' + name.slice(1 - half) : name;
}

function fitToContent(svg) {
  const box = svg.getBBox();
  const margin = 8;
  svg.setAttribute('viewBox', [box.x - margin, box.y - margin, box.width + 2 * margin, box.height + 2 * margin].join(' '));
  svg.setAttribute('width', box.width + 2 * margin);
}

// Returns evenly spaced points on a circle around the origin, clockwise from the top.
function onCircle(count, radius) {
  return Array.from({length: count}, (_, index) => {
    const angle = 2 * Math.PI * index / count;
    return {x: Math.round(radius * Math.sin(angle)), y: Math.round(-radius * Math.cos(angle))};
  });
}

// Labels extend away from the ring, and all links are inside it. Near the top and the bottom, where neighbours are
// almost level, labels move outwards until each has a line of its own.
function placeLabels(count, radius) {
  const labels = onCircle(count, radius + NODE_RADIUS + 14);
  labels.toSorted((a, b) => Math.abs(a.y) - Math.abs(b.y)).forEach((label, index, sorted) => {
    const inner = sorted.slice(0, index).filter(other => other.x * label.x >= 0 && other.y * label.y > 0);
    label.y = Math.sign(label.y) * Math.max(Math.abs(label.y), ...inner.map(other => Math.abs(other.y) + LINE_HEIGHT));
  });
  return labels;
}

function figures(link) {
  return [link.rtt_ms === undefined ? '' : link.rtt_ms.toFixed(2) + ' ms', link.loss_percent === undefined ? '' : link.loss_percent + '%']
    .join(' ').trim();
}

function linkText(link) {
  return ((link.state === 'UP' ? '' : link.state + '\n') + figures(link)).trim();
}

function linkNumbers(state) {
  return [...new Set(state.nodes.flatMap(node => node.links.map(link => link.number)))].sort();
}

function findLink(from, to, number) {
  return from.links.find(link => link.to === to.id && link.number === number);
}

// Returns the worse of the reports of a link's two ends, or undefined if neither has reported.
function worseEnd(a, b, number) {
  const rank = link => Object.keys(SYMBOLS).indexOf(link?.state);
  return [findLink(a, b, number), findLink(b, a, number)].reduce((one, other) => rank(other) > rank(one) ? other : one);
}

// A link that is down only costs redundancy while another one connects its nodes.
function isRedundant(link, siblings) {
  return link.state === 'DOWN' && siblings.some(other => other && other.state !== 'DOWN');
}

function linkClass(link, siblings) {
  return link.state + (isRedundant(link, siblings) ? ' redundant' : '');
}

function plural(count, noun) {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

function nodeLabel(node) {
  return node.name ? `${abbreviate(node.name)} (${node.id})` : 'node ' + node.id;
}

// Links to one node run side by side, and bend towards the centre to clear the nodes in between.
function drawLink(svg, from, to, links, index) {
  const link = links[index];
  const shift = NODE_RADIUS * ((index + 0.5) / links.length - 0.5);
  const beside = (point, sign) => {
    const scale = sign * shift / Math.hypot(point.x, point.y);
    return {x: -point.y * scale, y: point.x * scale};
  };
  const start = beside(from, 1);
  const end = beside(to, -1);
  const at = (point, part, offset) => (point.x * part + offset.x) + ' ' + (point.y * part + offset.y);
  const edge = 1 - (NODE_RADIUS - 1) / Math.hypot(from.x, from.y);
  const path = draw(svg, 'path', {
    d: `M ${at(from, edge, start)} C ${at(from, 0.4, start)} ${at(to, 0.4, end)} ${at(to, edge, end)}`,
    class: 'link ' + linkClass(link, links),
  });
  draw(path, 'title', {}, 'link ' + link.number + ': ' + linkText(link));
}

function arbiterState(state) {
  const {connected} = state.quorum_device;
  if (connected === false) {
    return {text: 'NOT CONNECTED', style: 'missing'};
  }
  return connected ? {text: 'connected', style: ''} : {text: 'UNKNOWN', style: 'unknown'};
}

// The arbiter is no member, so it is outside the ring. Only a pair leaves space for lines to it.
function drawArbiter(svg, state, places, labels) {
  const isPair = places.length === 2;
  const at = isPair ? {x: 190, y: 0} : {x: 0, y: Math.max(-places[0].y, ...labels.map(label => label.y)) + 50};
  if (isPair) {
    state.nodes.forEach((node, index) => {
      const {y} = places[index];
      if (node.quorum_device) {
        const d = `M ${NODE_RADIUS} ${y} Q ${at.x} ${y} ${at.x} ${Math.sign(y) * NODE_RADIUS}`;
        draw(svg, 'path', {d, class: 'link ' + (node.quorum_device === 'VOTING' ? 'UP' : 'DOWN')});
      }
    });
  }
  const group = draw(svg, 'g', {class: 'node ' + arbiterState(state).style});
  draw(group, 'rect', {class: 'shape', x: at.x - NODE_RADIUS, y: at.y - NODE_RADIUS, width: 2 * NODE_RADIUS, height: 2 * NODE_RADIUS, rx: 4});
  draw(group, 'text', {x: at.x + NODE_RADIUS + 8, y: at.y}, abbreviate(state.quorum_device.arbiter ?? 'quorum device'));
}

function drawRing(state) {
  const svg = document.getElementById('ring');
  const count = state.nodes.length;
  const radius = Math.max(110, 10 * count);
  const places = onCircle(count, radius);
  const labels = placeLabels(count, radius);
  svg.replaceChildren();
  draw(svg, 'circle', {r: radius, class: 'circle'});
  const numbers = linkNumbers(state);
  state.nodes.forEach((a, from) => state.nodes.slice(0, from).forEach((b, to) => {
    const links = numbers.map(number => worseEnd(a, b, number));
    links.forEach((link, index) => {
      if (link && (count <= MAX_DETAILED_NODES || link.state !== 'UP' && (a.suspect || b.suspect))) {
        drawLink(svg, places[from], places[to], links, index);
      }
    });
  }));
  if (state.quorum_device) {
    drawArbiter(svg, state, places, labels);
  }
  // Healthy links must not cover faulty ones.
  svg.append(...svg.querySelectorAll('.DOWN, .DEGRADED'));
  state.nodes.forEach((node, index) => {
    const isUnknown = state.unknown_links.includes(node.id);
    const style = !node.member ? ' missing' : !state.quorate ? ' inquorate' : node.suspect ? ' suspect' : isUnknown ? ' unknown' : '';
    const group = draw(svg, 'g', {class: 'node' + (node.local ? ' here' : '') + style});
    const label = labels[index];
    draw(group, 'circle', {class: 'shape', cx: places[index].x, cy: places[index].y, r: NODE_RADIUS});
    if (node.id <= MAX_ID_IN_CIRCLE) {
      draw(group, 'text', {class: 'id', ...places[index]}, node.id);
    }
    draw(group, 'text', {...label, 'text-anchor': label.x > 0 ? 'start' : label.x < 0 ? 'end' : 'middle'}, abbreviate(node.name || 'node ' + node.id));
  });
  fitToContent(svg);
}

function fillTable(table, headings, rows) {
  table.replaceChildren();
  table.insertRow().append(...headings.map(text => element('th', text)));
  rows.forEach(cells => table.insertRow().append(...cells));
  return table;
}

function isDeviceVoting(nodes) {
  return nodes.some(node => node.local && node.quorum_device === 'VOTING');
}

function listNodes(state) {
  const device = state.quorum_device;
  const cell = text => element('td', text ?? '');
  const stateCell = text => element('td', text, /^(MISSING|NOT )/.test(text) ? 'bad' : '');
  const rows = state.nodes.map(node => [
    cell(node.id), cell(node.name), stateCell(node.local ? 'local' : node.member ? 'member' : 'MISSING'), cell(node.votes),
    ...device ? [stateCell(node.quorum_device === 'VOTING' ? 'voting' : node.quorum_device?.replace('_', ' ') ?? '')] : [],
  ]);
  if (device) {
    const votes = isDeviceVoting(state.nodes) ? device.votes : '0 of ' + device.votes;
    rows.push([cell('Arbiter'), cell(device.arbiter), stateCell(arbiterState(state).text), cell(votes), cell()]);
  }
  fillTable(document.getElementById('nodes'), ['Node', 'Name', 'State', 'Votes', ...device ? ['Quorum device'] : []], rows);
  document.getElementById('arbiter-key').hidden = !device;
}

function votesText({votes, quorate, nodes, quorum_device: device}) {
  if (!votes) {
    return '';
  }
  // A vote that has outlived its arbiter is no reserve.
  const spare = votes.total - votes.quorum - (device?.connected === false && isDeviceVoting(nodes) ? device.votes : 0);
  const margin = !quorate ? 'no quorum' : spare > 0 ? spare + ' to spare' : 'none to spare';
  return `${plural(votes.total, 'vote')} of ${votes.expected}, ${votes.quorum} needed: ${margin}`;
}

function matrix(nodes, number, isCompact) {
  const cell = (from, to) => {
    if (from === to) {
      return element('td', '-');
    }
    const link = findLink(from, to, number) ?? {state: 'UNKNOWN'};
    const title = `${nodeLabel(from)} to ${nodeLabel(to)}: ${linkText(link)}`;
    const siblings = from.links.filter(other => other.to === to.id);
    const symbol = isRedundant(link, siblings) ? 'o' : SYMBOLS[link.state];
    return Object.assign(element('td', isCompact ? symbol : linkText(link), linkClass(link, siblings)), {title});
  };
  const worst = node => {
    const highest = name => node.links.filter(link => link.number === number)
      .map(link => link[name]).filter(Number.isFinite).sort((a, b) => b - a)[0];
    return element('td', figures({rtt_ms: highest('rtt_ms'), loss_percent: highest('loss_percent')}));
  };
  return fillTable(
    element('table', '', isCompact ? 'matrix compact' : 'matrix'),
    ['Link ' + number, ...nodes.map(node => isCompact ? node.id : 'to ' + node.id), ...isCompact ? ['Maximum'] : []],
    nodes.map(from => [element('th', nodeLabel(from)), ...nodes.map(to => cell(from, to)), ...isCompact ? [worst(from)] : []]));
}

function showLinks(state) {
  const numbers = linkNumbers(state);
  const isCompact = state.nodes.length > MAX_DETAILED_NODES;
  document.getElementById('network').hidden = numbers.length === 0;
  document.getElementById('used').textContent = state.links_in_use ?? '';
  document.getElementById('legend').textContent = 'From row to column: ' + (isCompact
    ? '· up, ! DEGRADED, o DOWN but another link works, X DOWN with no link left, ? UNKNOWN. Point at a cell for its round trip and ping loss.'
    : 'round trip and ping loss.');
  document.getElementById('matrices').replaceChildren(...numbers.map(number => matrix(state.nodes, number, isCompact)));
  document.getElementById('links').replaceChildren(...state.link_findings.map(text => element('p', text)));
}

function listGroups(state) {
  const rate = value => value?.toLocaleString() ?? 'UNKNOWN';
  const headings = ['Group', 'Messages/s', 'Bytes/s', 'Members', 'Node:process'];
  fillTable(document.getElementById('groups'), headings, state.groups.map(group => [
    group.name, rate(group.messages_per_second), rate(group.bytes_per_second), group.members.length,
    group.members.map(member => member.node + ':' + (member.pid ?? 'mailbox')).join(' '),
  ].map(text => element('td', text))));
}

function drawTimeline(state) {
  const svg = document.getElementById('timeline');
  const width = 960;
  const now = Date.parse(state.now);
  const begin = Math.min(now, ...state.changes.map(change => Date.parse(change.at)));
  const place = time => now > begin ? width * Math.min(1, (Date.parse(time) - begin) / (now - begin)) : 0;
  svg.replaceChildren();
  state.nodes.forEach((node, row) => {
    const y = LINE_HEIGHT * row;
    draw(svg, 'text', {x: -10, y: y + 12, 'text-anchor': 'end'}, nodeLabel(node));
    state.changes.forEach((change, index) => {
      const x = place(change.at);
      const end = index + 1 < state.changes.length ? place(state.changes[index + 1].at) : width;
      const style = !change.members.includes(node.id) ? 'absent' : change.quorate ? 'member' : 'inquorate';
      draw(svg, 'rect', {class: style, x, y, width: Math.max(2, end - x - 1), height: 14});
    });
  });
  // A short absence or loss of quorum stays visible in a long history.
  svg.append(...svg.querySelectorAll('.absent, .inquorate'));
  const y = LINE_HEIGHT * state.nodes.length + 14;
  draw(svg, 'text', {x: 0, y}, new Date(begin).toLocaleString());
  draw(svg, 'text', {x: width, y, 'text-anchor': 'end'}, 'now');
  fitToContent(svg);
}

function listChanges(state) {
  document.getElementById('changes').replaceChildren(...state.changes.toReversed().map(change => {
    const line = document.createElement('li');
    const time = document.createElement('time');
    time.textContent = new Date(change.at).toLocaleString();
    line.append(time, (change.ring ? 'Ring ' + change.ring + ': ' : '') + change.text);
    return line;
  }));
}

function duration(ms) {
  const seconds = Math.max(0, ms / 1000);
  const [size, unit] = [[86400, 'days'], [3600, 'h'], [60, 'min']].find(([size]) => seconds >= 2 * size) ?? [1, 's'];
  return Math.floor(seconds / size) + ' ' + unit;
}

// Both times are the server's, so the age does not depend on the browser's clock.
function problemItem(problem, now) {
  const item = element('li', problem.text);
  const at = problem.since ?? problem.first_seen;
  if (at) {
    const age = duration(Date.parse(now) - Date.parse(at));
    item.append(element('time', `${problem.since ? 'since' : 'at least since'} ${new Date(at).toLocaleString()} (${age})`));
  }
  return item;
}

function show(state) {
  const title = document.getElementById('title');
  const details = document.getElementById('details');
  const host = state.host ?? state.nodes?.find(node => node.local)?.name;
  title.textContent = [state.cluster, host].filter(Boolean).join(' on ') || title.textContent;
  document.title = state.status + ': ' + title.textContent;
  document.getElementById('health').className = state.status;
  const unknown = state.unknown_links?.length;
  document.getElementById('status').textContent =
    state.status + (unknown ? `; links of ${plural(unknown, 'node')} UNKNOWN` : '');
  document.getElementById('problems').replaceChildren(...state.problems.map(problem => problemItem(problem, state.now)));
  details.classList.toggle('stale', !state.nodes);
  if (!state.nodes) {
    document.getElementById('state').textContent = 'Last known state:';
    return;
  }
  details.hidden = false;
  const members = state.nodes.filter(node => node.member).length + ' of ' + state.nodes.length + ' nodes';
  const summary = state.ring ? `Ring ${state.ring}, ${members}, ${state.quorate ? 'quorate' : 'no quorum'}` : members;
  document.getElementById('state').textContent = `${summary}. As seen from node ${state.nodes.find(node => node.local)?.id ?? '?'}.`;
  document.getElementById('votes').textContent = votesText(state);
  drawRing(state);
  listNodes(state);
  showLinks(state);
  listGroups(state);
  drawTimeline(state);
  listChanges(state);
}

async function look() {
  try {
    show(await (await fetch('ring.json', {signal: AbortSignal.timeout(TIMEOUT_MS)})).json());
  } catch (error) {
    show({status: 'UNKNOWN', problems: [{text: 'gatun metrics is not responding'}]});
  }
  setTimeout(look, INTERVAL_MS);
}
look();
