'use strict';
// Names come from the configuration and from other nodes. Always use textContent, to prevent HTML injection.
const SVG = 'http://www.w3.org/2000/svg';
const INTERVAL_MS = 3000;
const TIMEOUT_MS = 15000;
const NODE_RADIUS = 17;
const LINE_HEIGHT = 20;
const MAX_LABEL_LENGTH = 24;
const MAX_ID_IN_CIRCLE = 99;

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

function linkFault(link) {
  return !link.up ? 'down' : link.degraded ? 'degraded' : '';
}

function linkText(link) {
  return linkFault(link) || link.ping_ms.toFixed(2) + ' ms';
}

// Links to one node run side by side, and bend towards the centre to clear the nodes in between.
function drawLink(svg, from, to, link, index, count) {
  const shift = NODE_RADIUS * ((index + 0.5) / count - 0.5);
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
    class: ('link ' + linkFault(link)).trim(),
  });
  draw(path, 'title', {}, 'link ' + link.number + ': ' + linkText(link));
}

function drawRing(state) {
  const svg = document.getElementById('ring');
  const count = state.nodes.length;
  const radius = Math.max(110, 10 * count);
  const places = onCircle(count, radius);
  const labels = placeLabels(count, radius);
  const here = places[state.nodes.findIndex(node => node.local)];
  svg.replaceChildren();
  draw(svg, 'circle', {r: radius, class: 'circle'});
  if (here) {
    state.nodes.forEach((node, index) =>
      node.links.forEach((link, number) => drawLink(svg, here, places[index], link, number, node.links.length)));
  }
  // Healthy links must not cover faulty ones.
  svg.append(...svg.querySelectorAll('.down, .degraded'));
  state.nodes.forEach((node, index) => {
    const isAffected = state.problems.some(problem => problem.nodes.includes(node.id));
    const group = draw(svg, 'g', {class: 'node' + (node.local ? ' here' : '') + (!node.member ? ' gone' : isAffected ? ' affected' : '')});
    const label = labels[index];
    draw(group, 'circle', {cx: places[index].x, cy: places[index].y, r: NODE_RADIUS});
    if (node.id <= MAX_ID_IN_CIRCLE) {
      draw(group, 'text', {class: 'id', ...places[index]}, node.id);
    }
    draw(group, 'text', {...label, 'text-anchor': label.x > 0 ? 'start' : label.x < 0 ? 'end' : 'middle'}, abbreviate(node.name || 'node ' + node.id));
  });
  fitToContent(svg);
}

function listNodes(state) {
  const table = document.getElementById('nodes');
  const numbers = [...new Set(state.nodes.flatMap(node => node.links.map(link => link.number)))].sort();
  table.replaceChildren();
  table.insertRow().append(...['Node', 'Name', 'State', ...numbers.map(number => 'Link ' + number)].map(text => element('th', text)));
  state.nodes.forEach(node => table.insertRow().append(
    element('td', node.id),
    element('td', node.name),
    node.member ? element('td', node.local ? 'local' : 'member') : element('td', 'missing', 'down'),
    ...numbers.map(number => node.links.find(link => link.number === number))
      .map(link => link ? element('td', linkText(link), linkFault(link)) : element('td', ''))));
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
    draw(svg, 'text', {x: -10, y: y + 12, 'text-anchor': 'end'}, abbreviate(node.name) + ' (' + node.id + ')');
    state.changes.forEach((change, index) => {
      const x = place(change.at);
      const end = index + 1 < state.changes.length ? place(state.changes[index + 1].at) : width;
      draw(svg, 'rect', {class: change.members.includes(node.id) ? 'member' : 'absent', x, y, width: Math.max(2, end - x - 1), height: 14});
    });
  });
  // A short absence stays visible in a long history.
  svg.append(...svg.querySelectorAll('.absent'));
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

function show(state) {
  const title = document.getElementById('title');
  const details = document.getElementById('details');
  title.textContent = state.cluster || title.textContent;
  document.title = state.status + ': ' + title.textContent;
  document.getElementById('health').className = state.status;
  document.getElementById('status').textContent = state.status;
  document.getElementById('problems').replaceChildren(...state.problems.map(problem => element('li', problem.text)));
  details.classList.toggle('stale', !state.nodes);
  if (!state.nodes) {
    document.getElementById('state').textContent = 'Last known state:';
    return;
  }
  details.hidden = false;
  const members = state.nodes.filter(node => node.member).length + ' of ' + state.nodes.length + ' nodes';
  const summary = state.ring ? `Ring ${state.ring}, ${members}, ${state.quorate ? 'quorate' : 'no quorum'}` : members;
  document.getElementById('state').textContent = `${summary}. Links as seen from node ${state.nodes.find(node => node.local)?.id ?? '?'}.`;
  document.getElementById('links').replaceChildren(...state.link_findings.map(text => element('p', text)));
  drawRing(state);
  listNodes(state);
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
