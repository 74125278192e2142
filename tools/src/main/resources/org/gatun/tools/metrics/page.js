'use strict';
// Names come from the configuration and from other nodes. Always use textContent, to prevent HTML injection.
const SVG = 'http://www.w3.org/2000/svg';
const INTERVAL_MS = 3000;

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

function place(index, count) {
  const angle = 2 * Math.PI * index / count - Math.PI / 2;
  return {x: 320 + 230 * Math.cos(angle), y: 195 + 135 * Math.sin(angle)};
}

function drawLink(svg, from, to, link, index, count) {
  // Links to one node run side by side.
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const shift = 14 * (index - (count - 1) / 2);
  const x = -(to.y - from.y) / length * shift;
  const y = (to.x - from.x) / length * shift;
  const line = draw(svg, 'line', {x1: from.x + x, y1: from.y + y, x2: to.x + x, y2: to.y + y, class: link.degraded ? 'link degraded' : link.up ? 'link' : 'link down'});
  draw(line, 'title', {}, 'link ' + link.number + (link.up ? ': ping ' + link.ping_ms + ' ms' : ' is down'));
  const part = 0.42 + 0.16 * index;
  draw(svg, 'text', {class: 'ping', x: from.x + x + (to.x - from.x) * part, y: from.y + y + (to.y - from.y) * part + 4}, link.degraded ? 'degraded' : link.up ? link.ping_ms + ' ms' : 'down');
}

function drawRing(state) {
  const svg = document.getElementById('ring');
  svg.replaceChildren();
  draw(svg, 'ellipse', {cx: 320, cy: 195, rx: 230, ry: 135, class: 'circle'});
  const places = state.nodes.map((node, index) => place(index, state.nodes.length));
  const here = places[state.nodes.findIndex(node => node.local)];
  state.nodes.forEach((node, index) => {
    if (here && !node.local) {
      node.links.forEach((link, number) => drawLink(svg, here, places[index], link, number, node.links.length));
    }
  });
  state.nodes.forEach((node, index) => {
    const at = places[index];
    const group = draw(svg, 'g', {class: 'node' + (node.local ? ' here' : '') + (node.member ? '' : ' gone')});
    draw(group, 'circle', {cx: at.x, cy: at.y, r: 20});
    draw(group, 'text', {class: 'id', x: at.x, y: at.y + 5}, node.id);
    draw(group, 'text', {x: at.x, y: at.y + 38}, node.name);
  });
}

function drawTimeline(state) {
  const svg = document.getElementById('timeline');
  const now = Date.parse(state.now);
  const begin = state.changes.length ? Date.parse(state.changes[0].at) : now;
  const place = time => 150 + 800 * (Date.parse(time) - begin) / Math.max(1, now - begin);
  svg.replaceChildren();
  svg.setAttribute('viewBox', '0 0 960 ' + (24 * state.nodes.length + 20));
  state.nodes.forEach((node, row) => {
    draw(svg, 'text', {x: 0, y: 24 * row + 15}, node.id + ' ' + node.name);
    state.changes.forEach((change, index) => {
      if (change.members.includes(node.id)) {
        const next = index + 1 < state.changes.length ? state.changes[index + 1].at : state.now;
        draw(svg, 'rect', {class: 'member', x: place(change.at), y: 24 * row + 3, width: Math.max(1, place(next) - place(change.at) - 1), height: 16});
      }
    });
  });
  draw(svg, 'text', {x: 150, y: 24 * state.nodes.length + 14}, new Date(begin).toLocaleString());
  draw(svg, 'text', {x: 950, y: 24 * state.nodes.length + 14, 'text-anchor': 'end'}, 'now');
}

function listChanges(state) {
  document.getElementById('changes').replaceChildren(...state.changes.toReversed().map(change => {
    const line = document.createElement('li');
    const time = document.createElement('time');
    time.textContent = new Date(change.at).toLocaleString();
    line.append(time, 'Ring ' + change.ring + ': ' + change.text);
    return line;
  }));
}

function listLinkFindings(state) {
  document.getElementById('links').replaceChildren(...state.link_findings.map(text => {
    const line = document.createElement('p');
    line.textContent = text;
    return line;
  }));
}

function show(state) {
  const line = document.getElementById('state');
  if (state.error) {
    line.textContent = 'Cannot connect to the engine: ' + state.error;
    line.className = 'bad';
    return;
  }
  document.getElementById('title').textContent = state.cluster || 'Corosync';
  line.textContent = 'Ring ' + state.ring + ', ' + state.nodes.filter(node => node.member).length + ' of ' + state.nodes.length + ' nodes, '
    + (state.quorate ? 'quorate' : 'no quorum') + '. Links as seen from node ' + (state.nodes.find(node => node.local) || {id: '?'}).id + '.';
  line.className = state.quorate ? '' : 'bad';
  drawRing(state);
  listLinkFindings(state);
  drawTimeline(state);
  listChanges(state);
}

async function look() {
  try {
    show(await (await fetch('ring.json')).json());
  } catch (error) {
    show({error: 'gatun metrics is not responding'});
  }
  setTimeout(look, INTERVAL_MS);
}
look();
