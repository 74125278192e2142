// Runs after page.js. Shows clusters of many shapes, and replaces the page with the labels that collide or are clipped.
function cluster(count, name, linkCount, firstId) {
  const nodes = Array.from({length: count}, (_, index) => ({
    id: firstId + index, name: name + (index + 1), local: index === 1, member: index !== 2,
    suspect: index === 2 || index === 4, quorum_device: 'VOTING',
    links: Array.from({length: index === 2 ? 0 : count * linkCount}, (_, position) => {
      const to = Math.floor(position / linkCount);
      const state = to === 2 ? 'DOWN' : to === 4 ? 'DEGRADED' : 'UP';
      return {to: firstId + to, number: position % linkCount, state, rtt_ms: 0.25, loss_percent: 0};
    }).filter(link => link.to !== firstId + index),
  }));
  const changes = [{at: '2026-01-01T00:00:00Z', ring: '1.9', text: '', quorate: true, members: nodes.map(node => node.id)}];
  return {status: 'WARNING', problems: [], now: '2026-01-02T00:00:00Z', ring: '1.9', quorate: true,
    quorum_device: {votes: 1, arbiter: name + 'arbiter:5403'}, nodes, unknown_links: [], groups: [], link_findings: [], changes};
}

function overlap(a, b) {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

// Returns squares as wide as the stroke, along a shape's outline. They are closer together than any label is wide.
function outline(shape) {
  const step = 6;
  const width = parseFloat(getComputedStyle(shape).strokeWidth);
  return Array.from({length: shape.getTotalLength() / step + 1}, (_, index) => shape.getPointAtLength(index * step))
    .map(point => ({x: point.x - width / 2, y: point.y - width / 2, width, height: width}));
}

function collisions(svg) {
  const all = selector => [...svg.querySelectorAll(selector)];
  const view = svg.viewBox.baseVal;
  const labels = all('text').map(text => ({text, box: text.getBBox()}));
  const lines = all('.link, .node circle').flatMap(outline).concat(all('rect').map(bar => bar.getBBox()));
  // The circle of a node covers the ring behind its id.
  const ring = all('.circle').flatMap(outline);
  return labels.filter(({text, box}) =>
    lines.some(part => overlap(box, part))
      || !text.matches('.id') && ring.some(part => overlap(box, part))
      || labels.some(other => other.text !== text && overlap(box, other.box))
      || !(box.width > 0 && box.x >= view.x && box.x + box.width <= view.x + view.width
        && box.y >= view.y && box.y + box.height <= view.y + view.height))
    .map(({text}) => svg.id + ' ' + text.textContent);
}

const found = [];
let layouts = 0;
for (const count of [2, 3, 5, 8, 16, 32]) {
  for (const state of [cluster(count, 'node', 2, 1), cluster(count, 'hypervisor.rack-12.frankfurt.example.com-', 1, 3232235777)]) {
    show(state);
    document.querySelectorAll('svg').forEach(svg => found.push(...collisions(svg).map(label => count + ' nodes: ' + label)));
    layouts++;
  }
}
// The two members turn red when they lose quorum, and so does the last part of their history.
const minority = {...cluster(3, 'node', 1, 1), quorate: false};
minority.changes.push({at: '2026-01-01T12:00:00Z', ring: '1.d', text: '', quorate: false, members: [1, 2]});
show(minority);
const red = [...document.querySelectorAll('circle, rect')].filter(shape => getComputedStyle(shape).fill === 'rgb(179, 38, 30)');
document.body.textContent = `${layouts} layouts, collisions: [${found}], red: ${red.map(shape => shape.tagName)}.`;
