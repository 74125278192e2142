/* Load generator for a CPG group. It uses only the public libcpg, so the same binary measures every engine.
 *
 *   cpgload own  GROUP SIZE WARM SECONDS [PAUSE [NODES]]
 *       one message in flight: latency from cpg_mcast_joined() to self-delivery; with NODES, it starts when the group
 *       has that many members, and runs until killed
 *   cpgload poisson GROUP SIZE WARM SECONDS INTERVAL NODES
 *       open loop with Poisson arrivals, INTERVAL apart on average; a random other node replies to each message
 *   cpgload flood GROUP SIZE WARM SECONDS INTERVAL NODES
 *       node 2 sends as fast as flow control allows, and every node counts deliveries; INTERVAL is ignored
 *   cpgload rings GROUP SECONDS   reports each new ring, and exits after SECONDS without one
 *
 * PAUSE and INTERVAL are in microseconds. PAUSE is the time from a delivery to the next send. Each measurement warms up
 * for WARM seconds, then measures for SECONDS. Times use CLOCK_MONOTONIC. There is no busy-waiting: like an application,
 * the process blocks in ppoll() on its CPG descriptor, also under flow control.
 *
 * rings prints "ready" after joining, and then "time=NANOSECONDS nodes=COUNT" for each ring.
 * poisson and flood run on the nodes 1 to NODES, start when all have joined, print one line, and run until killed.
 * poisson prints two numbers per message: the nanoseconds from its scheduled send time to self-delivery, and to the
 * reply. If either is still missing STALL_MS after the end, it prints the time waited, negated. flood prints the
 * deliveries per second.
 * own prints one line of NAME=VALUE pairs: count, seconds, retries (the number of CS_ERR_TRY_AGAIN results) and exact
 * percentiles in nanoseconds. On failure, every mode prints "error=..." and exits with status 1.
 */
#define _GNU_SOURCE
#include <corosync/cpg.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define SIZE_MIN 16
#define SIZE_MAX_MESSAGE (1024 * 1024)
#define STALL_MS 10000
#define SENDER 2

enum kind { OWN = 1, BULK, PING, PONG };

/* Message header; the rest is padding. In PING and PONG, pid is the id of the addressed node. */
struct mark { uint32_t kind; uint32_t pid; uint64_t index; };

/* The messages of the Poisson load, by index. The latencies are negative until they are measured. */
static struct ping { uint64_t due; int64_t own_ns, trip_ns; } *pings;

static struct { uint64_t *ns; size_t count, room; } samples;

static cpg_handle_t handle;
static int descriptor;
static uint32_t my_node, my_pid;
static int telling;
static size_t group_size;
static uint64_t bulk_received, replies;
static uint64_t last_own;
static char message[SIZE_MAX_MESSAGE];

static void fail(const char *format, ...)
{
	va_list a;
	va_start(a, format);
	printf("error=");
	vprintf(format, a);
	printf("\n");
	va_end(a);
	exit(1);
}

static uint64_t now_ns(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
}

/* Waits for events and dispatches all of them. Returns 0 on timeout. A negative timeout waits indefinitely. */
static int pump_ns(int64_t timeout_ns)
{
	struct pollfd p = { .fd = descriptor, .events = POLLIN };
	const struct timespec timeout = { .tv_sec = timeout_ns / 1000000000, .tv_nsec = timeout_ns % 1000000000 };
	int n = ppoll(&p, 1, timeout_ns < 0 ? NULL : &timeout, NULL);
	if (n < 0 && errno != EINTR)
		fail("ppoll: %s", strerror(errno));
	if (n <= 0)
		return 0;
	cs_error_t r = cpg_dispatch(handle, CS_DISPATCH_ALL);
	if (r != CS_OK)
		fail("cpg_dispatch: %d", r);
	return 1;
}

static int pump(int timeout_ms)
{
	return pump_ns(timeout_ms * INT64_C(1000000));
}

/* Returns 0 if flow control rejects the message. */
static int offer_mark(struct mark m, size_t size)
{
	memcpy(message, &m, sizeof m);
	struct iovec v = { .iov_base = message, .iov_len = size };
	cs_error_t r = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &v, 1);
	if (r != CS_OK && r != CS_ERR_TRY_AGAIN)
		fail("cpg_mcast_joined: %d", r);
	return r == CS_OK;
}

static int offer(enum kind kind, uint64_t index, size_t size)
{
	return offer_mark((struct mark){ .kind = kind, .pid = my_pid, .index = index }, size);
}

static void reply(struct mark m, size_t size)
{
	while (!offer_mark(m, size))
		usleep(100);
}

static void record(uint64_t ns)
{
	if (samples.count == samples.room) {
		samples.room = samples.room ? samples.room * 2 : 1 << 20;
		samples.ns = realloc(samples.ns, samples.room * sizeof *samples.ns);
		if (!samples.ns)
			fail("out of memory");
	}
	samples.ns[samples.count++] = ns;
}

static void on_deliver(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid, void *data, size_t length)
{
	struct mark m;
	(void)h, (void)group;
	if (length < sizeof m)
		return;
	memcpy(&m, data, sizeof m);
	bulk_received += m.kind == BULK;
	if (m.kind == PING && node == my_node) {
		pings[m.index].own_ns = (int64_t)(now_ns() - pings[m.index].due);
	} else if (m.kind == PING && m.pid == my_node) {
		reply((struct mark){ .kind = PONG, .pid = node, .index = m.index }, length);
	} else if (m.kind == PONG && m.pid == my_node) {
		replies++, pings[m.index].trip_ns = (int64_t)(now_ns() - pings[m.index].due);
	} else if (m.kind == OWN && node == my_node && pid == my_pid) {
		last_own = m.index;
	}
}

static void on_change(cpg_handle_t h, const struct cpg_name *group, const struct cpg_address *members, size_t member_count,
		      const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	(void)h, (void)group, (void)members, (void)left, (void)left_count, (void)joined, (void)joined_count;
	if (member_count > group_size)
		group_size = member_count;
}

static void on_ring(cpg_handle_t h, struct cpg_ring_id ring, uint32_t node_count, const uint32_t *nodes)
{
	(void)h, (void)ring, (void)nodes;
	if (telling)
		printf("time=%" PRIu64 " nodes=%" PRIu32 "\n", now_ns(), node_count);
}

/* Joins the group, and waits until it has had this many members or, if members is 0, until it is quiet. */
static void join(const char *name, size_t members)
{
	cpg_model_v1_data_t model = { .cpg_deliver_fn = on_deliver, .cpg_confchg_fn = on_change, .cpg_totem_confchg_fn = on_ring };
	struct cpg_name group = { 0 };
	cs_error_t r = cpg_model_initialize(&handle, CPG_MODEL_V1, (cpg_model_data_t *)&model, NULL);
	if (r != CS_OK)
		fail("cpg_model_initialize: %d", r);
	if ((r = cpg_local_get(handle, &my_node)) != CS_OK)
		fail("cpg_local_get: %d", r);
	if ((r = cpg_fd_get(handle, &descriptor)) != CS_OK)
		fail("cpg_fd_get: %d", r);
	my_pid = (uint32_t)getpid();
	group.length = strlen(name);
	if (group.length > CPG_MAX_NAME_LENGTH)
		fail("group name too long");
	memcpy(group.value, name, group.length);
	for (int tries = 0; (r = cpg_join(handle, &group)) == CS_ERR_TRY_AGAIN && tries < 1000; tries++)
		usleep(10000);
	if (r != CS_OK)
		fail("cpg_join: %d", r);
	while (group_size < members)
		pump(-1);
	/* Dispatch our own join and any other pending events. */
	while (!members && pump(300))
		;
}

static int ascending(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
	return x < y ? -1 : x > y;
}

/* Nearest-rank percentile: the smallest sample that at least this fraction of all samples does not exceed. */
static uint64_t percentile(double share)
{
	size_t rank = (size_t)(share * (double)samples.count + 0.999999);
	return samples.ns[rank == 0 ? 0 : rank > samples.count ? samples.count - 1 : rank - 1];
}

static void report(uint64_t start, uint64_t retries)
{
	const double took = (double)(now_ns() - start) / 1e9;
	if (samples.count == 0)
		fail("no sample");
	qsort(samples.ns, samples.count, sizeof *samples.ns, ascending);
	printf("count=%zu seconds=%.3f retries=%" PRIu64 " min=%" PRIu64 " p50=%" PRIu64 " p90=%" PRIu64 " p99=%" PRIu64 " p99.9=%" PRIu64
	       " p99.99=%" PRIu64 " max=%" PRIu64 "\n", samples.count, took, retries, samples.ns[0], percentile(0.5), percentile(0.9),
	       percentile(0.99), percentile(0.999), percentile(0.9999), samples.ns[samples.count - 1]);
}

static void latency(size_t size, double warm, double seconds, unsigned pause)
{
	const uint64_t start = now_ns() + (uint64_t)(warm * 1e9), end = start + (uint64_t)(seconds * 1e9);
	uint64_t index = 0, retries = 0, warmed = start, from, to;
	do {
		if (pause)
			usleep(pause);
		index++;
		from = now_ns();
		while (!offer(OWN, index, size))
			retries++, pump(1);
		while (last_own != index)
			if (!pump(STALL_MS))
				fail("no delivery within %d ms", STALL_MS);
		to = now_ns();
		if (from >= start)
			record(to - from);
		else
			warmed = to;
	} while (to < end || samples.count == 0);
	report(warmed, retries);
}

static void poisson(size_t size, double warm, double seconds, unsigned interval, unsigned nodes)
{
	uint64_t due = now_ns(), sent = 0, count = 0;
	const uint64_t start = due + (uint64_t)(warm * 1e9), end = start + (uint64_t)(seconds * 1e9);
	const uint64_t deadline = end + STALL_MS * UINT64_C(1000000);
	prctl(PR_SET_TIMERSLACK, 1, 0, 0, 0);
	srand48(my_pid);
	while ((due += (uint64_t)(-log(1 - drand48()) * interval * 1000)) < end) {
		if (!(pings = realloc(pings, (count + 1) * sizeof *pings)))
			fail("out of memory");
		pings[count++] = (struct ping){ due, (int64_t)(due - deadline), (int64_t)(due - deadline) };
	}
	for (uint64_t now; replies < count && (now = now_ns()) < deadline;) {
		const uint64_t next = sent < count ? pings[sent].due : deadline;
		if (now < next)
			pump_ns((int64_t)(next - now));
		else if (offer_mark((struct mark){ PING, (my_node + lrand48() % (nodes - 1)) % nodes + 1, sent }, size))
			sent++, pump(0);
		else
			pump(1);
	}
	for (uint64_t i = 0; i < count; i++)
		if (pings[i].due >= start)
			printf("%" PRId64 " %" PRId64 " ", pings[i].own_ns, pings[i].trip_ns);
	printf("\n");
}

/* Returns the deliveries per second during this time. */
static double flood(size_t size, double seconds)
{
	const uint64_t start = now_ns(), end = start + (uint64_t)(seconds * 1e9), before = bulk_received;
	while (now_ns() < end) {
		int burst = 0;
		while (my_node == SENDER && burst < 32 && offer(BULK, 0, size))
			burst++;
		pump(burst == 32 ? 0 : my_node == SENDER ? 1 : 10);
	}
	return (double)(bulk_received - before) * 1e9 / (double)(now_ns() - start);
}

int main(int argc, char **argv)
{
	if (argc < 3)
		fail("usage: cpgload own GROUP SIZE WARM SECONDS [PAUSE [NODES]], or rings GROUP SECONDS, "
		     "or poisson|flood GROUP SIZE WARM SECONDS INTERVAL NODES");
	setvbuf(stdout, NULL, _IOLBF, 0);
	const char *mode = argv[1];
	const unsigned nodes = argc == 8 ? strtoul(argv[7], NULL, 10) : 0;
	join(argv[2], nodes);
	if (!strcmp(mode, "rings") && argc == 4) {
		telling = 1;
		printf("ready\n");
		while (pump_ns((int64_t)(atof(argv[3]) * 1e9)))
			;
		return 0;
	}
	if (argc < 6 || argc > 8)
		fail("usage: cpgload %s GROUP SIZE WARM SECONDS [PAUSE|INTERVAL]", mode);
	const unsigned pause = argc >= 7 ? strtoul(argv[6], NULL, 10) : 0;
	const size_t size = strtoul(argv[3], NULL, 10);
	const double warm = atof(argv[4]), seconds = atof(argv[5]);
	if (size < SIZE_MIN || size > SIZE_MAX_MESSAGE || warm < 0 || seconds <= 0)
		fail("out of range: size=%zu warm=%g seconds=%g", size, warm, seconds);
	if (!strcmp(mode, "own"))
		latency(size, warm, seconds, pause);
	else if (!strcmp(mode, "poisson") && pause > 0 && nodes > 1)
		poisson(size, warm, seconds, pause, nodes);
	else if (!strcmp(mode, "flood") && nodes > 1)
		flood(size, warm), printf("%.1f\n", flood(size, seconds));
	else
		fail("no such mode, no interval or too few nodes: %s", mode);
	/* Other nodes may still be waiting for replies. */
	while (nodes)
		pump(-1);
	cpg_finalize(handle);
	return 0;
}
