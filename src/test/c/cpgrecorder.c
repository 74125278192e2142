/* The load client of the system tests: a CPG member that sends a known load and records what it receives. It uses only
 * the public libcpg and libquorum, so the same binary works with every engine.
 *
 *   cpgrecorder GROUP [trace DIRECTORY | probe INTERVAL_MS BYTES]
 *
 * It waits for the engine to start, and reports "ready node=NODE pid=PID" when it is a member. If the engine fails a call
 * or disconnects, it reports "gone WHAT CODE" and exits. Commands on standard input and reports on standard output are
 * one line each:
 *
 *   send SEED COUNT:MIN:MAX ...   multicasts COUNT messages of MIN..MAX bytes for each triple, interleaved; reports
 *                                 "sent N" after the last is delivered locally, so any later mark is ordered after them
 *   load RATE MIN MAX             multicasts RATE messages per second of MIN..MAX bytes in the background; 0 stops
 *   flow PAUSE                    multicasts small messages every PAUSE microseconds until the next command; reports like send
 *   mark NAME                     multicasts a mark; on delivery, every member ends its section and starts section NAME
 *   watch N                       reports "reached SECTION n=N" once N messages of a section are delivered
 *   status                        reports "status members=N tail=N hash=H waiting=N": the messages delivered since the last
 *                                 membership change, a hash of their ids in order, and own messages not yet delivered
 *   gap                           reports "gap SECTION MS", the longest time between two messages of this section so far
 *   settle                        traces that no more events are expected, reports "settled", and then stays idle
 *   leave | join                  leaves or rejoins the group
 *   quit                          leaves and exits
 *
 * A section is the messages delivered between two marks. Its end is reported as
 *   end NAME n=MESSAGES bytes=BYTES hash=FNV-1A bad=BAD from=NODE:MESSAGES,...
 * The hash covers the sender's node id, the length and the payload of every message in delivery order, so equal lines
 * mean equal sequences. Configuration changes are reported on delivery, with the number of preceding messages:
 *   conf NAME n=N members=NODE,... left=NODE/REASON,... joined=NODE/REASON,...
 *   ring NAME n=N ring=NODEID.SEQ members=NODE,...
 *
 * The payload is derived from the sender's node id and message index, so every receiver can verify it. bad counts the
 * messages that are corrupt or violate the sender's FIFO order.
 *
 * With "trace" or "probe" there are no sections, and each message carries its index.
 *
 * A trace is the file DIRECTORY/NODE-PID.observed. Each event is one line and one write, so the file is complete even if
 * a signal kills the process. It ends with the first leave:
 *   join | send INDEX HASH | taken | refused | leave   requests, and the result of a send
 *   got NODE PID INDEX HASH                            a message
 *   view MEMBERS LEFT JOINED                           NODE:PID,... and NODE:PID/REASON,... or - for none
 *   ring REP.SEQ NODE,...                              the ring change callback; the sequence in hexadecimal
 *   quorum REP.SEQ QUORATE NODE,...                    the quorum notification
 *   settled | gone WHAT CODE
 *
 * A probe has a message due at every multiple of the interval, so the probes of a ring send together and the token is
 * held in between. Its times are milliseconds of CLOCK_MONOTONIC, which all test hosts share. It also reports:
 *   view TIME RING QUORATE NODE,...   a quorum notification
 *   delivered TIME DUE US             an own message was delivered, this many microseconds after it was due
 *   late TIME MS                      the probe woke up this much too late
 */
#define _GNU_SOURCE
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define MESSAGE_MAX (1024 * 1024)
#define PARTS_FROM (512 * 1024)
#define FLOW_MAX 1400
#define SENDERS_MAX 64
#define KINDS_MAX 8
#define INDEXED_MIN 5
#define CONNECT_TRIES 400
#define RETRY_US 50000
#define LATE_US 20000
#define BACKLOG_MAX_US 100000
#define LIST_BYTES 4096
#define HASH_START 0xcbf29ce484222325ULL
#define MARK "\x01gatun-mark "

struct sender { uint32_t node, pid; int seen, known; uint64_t next, in_section; };

static enum { SECTIONS, TRACE, PROBE } mode;
static cpg_handle_t handle;
static quorum_handle_t quorum;
static struct cpg_name group;
static uint32_t my_node, my_pid;
static int trace_file = -1;
static struct sender senders[SENDERS_MAX];
static int sender_count;
static char section[64] = "start";
static uint64_t count, bytes, bad, hash;
static uint64_t delivered_ms, gap_ms;
static volatile uint64_t sent, own, watched;
static volatile int left_group;
static volatile uint64_t members;
static uint64_t tail, tail_hash;
/* The background load, which is off while the interval is 0. */
static struct { int64_t interval_us, first_us, due_us; size_t min, max; } load;
static pthread_mutex_t out = PTHREAD_MUTEX_INITIALIZER;
/* Held by the callbacks, and by a traced request until its result is in the trace. */
static pthread_mutex_t state = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;

static void report(const char *format, ...)
{
	va_list a;
	pthread_mutex_lock(&out);
	va_start(a, format);
	vprintf(format, a);
	va_end(a);
	putchar('\n');
	fflush(stdout);
	pthread_mutex_unlock(&out);
}

static void fail(const char *what, int error)
{
	report("failed %s error=%d", what, error);
	_exit(1);
}

static void trace(const char *format, ...)
{
	char line[4 * LIST_BYTES];
	va_list a;
	if (trace_file < 0) return;
	va_start(a, format);
	int n = vsnprintf(line, sizeof line, format, a);
	va_end(a);
	if (n < 0 || n >= (int)sizeof line) fail("line too long", n);
	line[n++] = '\n';
	if (write(trace_file, line, n) != n) fail("write", errno);
}

static void check(const char *call, cs_error_t result)
{
	if (result == CS_OK) return;
	pthread_mutex_lock(&state);
	trace("gone %s %d", call, result);
	report("gone %s %d", call, result);
	_exit(3);
}

static void pause_us(long us)
{
	struct timespec t = { .tv_sec = 0, .tv_nsec = us * 1000 };
	nanosleep(&t, NULL);
}

#define RETRY(call, ...) do { \
	cs_error_t result; \
	while ((result = call(__VA_ARGS__)) == CS_ERR_TRY_AGAIN) pause_us(10000); \
	check(#call, result); \
} while (0)

static int64_t now_us(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

static uint64_t mix(uint64_t x)
{
	x += 0x9e3779b97f4a7c15ULL;
	x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9ULL;
	x = (x ^ (x >> 27)) * 0x94d049bb133111ebULL;
	return x ^ (x >> 31);
}

/* The first byte keeps bit 7 set, so that no message begins like a mark. */
static void fill(unsigned char *m, size_t n, uint32_t node, uint64_t index)
{
	uint64_t x = mix(((uint64_t)node << 40) ^ index);
	for (size_t i = 0; i < n; i += 8) {
		x ^= x << 13; x ^= x >> 7; x ^= x << 17;
		memcpy(m + i, &x, n - i < 8 ? n - i : 8);
	}
	m[0] |= 0x80;
	if (mode != SECTIONS && n >= INDEXED_MIN) memcpy(m + 1, &(uint32_t){ index }, sizeof(uint32_t));
}

static uint64_t hash_bytes(uint64_t h, const void *data, size_t n)
{
	const unsigned char *p = data;
	for (size_t i = 0; i < n; i++) h = (h ^ p[i]) * 0x100000001b3ULL;
	return h;
}

static struct sender *find_sender(uint32_t node, uint32_t pid)
{
	for (int i = 0; i < sender_count; i++)
		if (senders[i].node == node && senders[i].pid == pid) return &senders[i];
	if (sender_count == SENDERS_MAX) fail("too many senders", 0);
	struct sender *s = &senders[sender_count++];
	memset(s, 0, sizeof *s);
	s->node = node; s->pid = pid;
	return s;
}

static int by_sender(const void *a, const void *b)
{
	const struct sender *x = a, *y = b;
	return x->node != y->node ? (x->node < y->node ? -1 : 1) : x->pid < y->pid ? -1 : x->pid > y->pid;
}

static void begin_section(const char *name, size_t length)
{
	snprintf(section, sizeof section, "%.*s", (int)length, name);
	count = bytes = bad = gap_ms = 0;
	hash = HASH_START;
	for (int i = 0; i < sender_count; i++) senders[i].in_section = 0;
}

static void end_section(void)
{
	char from[SENDERS_MAX * 40] = "";
	size_t at = 0;
	qsort(senders, sender_count, sizeof *senders, by_sender);
	for (int i = 0; i < sender_count; i++)
		if (senders[i].in_section)
			at += snprintf(from + at, sizeof from - at, "%s%u:%" PRIu64, at ? "," : "", senders[i].node, senders[i].in_section);
	report("end %s n=%" PRIu64 " bytes=%" PRIu64 " hash=%016" PRIx64 " bad=%" PRIu64 " from=%s", section, count, bytes, hash, bad, from);
}

static void measure_gap(void)
{
	uint64_t now_ms = now_us() / 1000;
	if (count && now_ms - delivered_ms > gap_ms) gap_ms = now_ms - delivered_ms;
	delivered_ms = now_ms;
}

static void add_to_section(uint32_t node, uint32_t pid, const void *message, size_t n)
{
	static unsigned char expected[MESSAGE_MAX + 8];
	struct sender *s = find_sender(node, pid);
	measure_gap();
	count++; bytes += n; s->in_section++;
	if (count == watched) report("reached %s n=%" PRIu64, section, count);
	uint32_t head[2] = { node, (uint32_t)n };
	hash = hash_bytes(hash_bytes(hash, head, sizeof head), message, n);
	if (!s->known) return;
	if (n > MESSAGE_MAX) bad++;
	else {
		fill(expected, n, node, s->next++);
		if (memcmp(expected, message, n) && !bad++)
			report("bad section=%s n=%" PRIu64 " node=%u index=%" PRIu64 " length=%zu", section, count, node, s->next - 1, n);
	}
}

static int is_me(uint32_t node, uint32_t pid)
{
	return node == my_node && pid == my_pid;
}

static void deliver(cpg_handle_t h, const struct cpg_name *g, uint32_t node, uint32_t pid, void *message, size_t n)
{
	uint32_t id[3] = { node, pid, 0 };
	pthread_mutex_lock(&state);
	if (n > sizeof MARK - 1 && !memcmp(message, MARK, sizeof MARK - 1)) {
		end_section();
		begin_section((char *)message + sizeof MARK - 1, n - (sizeof MARK - 1));
		report("section %s", section);
		pthread_mutex_unlock(&state);
		return;
	}
	if (n >= INDEXED_MIN) memcpy(&id[2], (char *)message + 1, sizeof id[2]);
	if (mode == SECTIONS) add_to_section(node, pid, message, n);
	else if (mode == TRACE) trace("got %u %u %u %" PRIx64, node, pid, id[2], hash_bytes(HASH_START, message, n));
	else if (is_me(node, pid)) {
		const int64_t at_us = now_us(), due_us = load.first_us + id[2] * load.interval_us;
		report("delivered %" PRId64 " %" PRId64 " %" PRId64, at_us / 1000, due_us / 1000, at_us - due_us);
	}
	tail++;
	tail_hash = hash_bytes(tail_hash, id, sizeof id);
	own += is_me(node, pid);
	pthread_mutex_unlock(&state);
}

/* Formats into LIST_BYTES. Only a trace has pids, and "-" for an empty list. */
static const char *addresses(char *to, const struct cpg_address *a, size_t n, int with_reason)
{
	size_t at = 0;
	for (size_t i = 0; i < n; i++) {
		if (at + 64 > LIST_BYTES) fail("list too long", n);
		at += sprintf(to + at, "%s%u", at ? "," : "", a[i].nodeid);
		if (mode == TRACE) at += sprintf(to + at, ":%u", a[i].pid);
		if (with_reason) at += sprintf(to + at, "/%u", a[i].reason);
	}
	return n ? to : mode == TRACE ? "-" : "";
}

static const char *nodes(char *to, const uint32_t *ids, uint32_t n)
{
	size_t at = 0;
	for (uint32_t i = 0; i < n && at < LIST_BYTES; i++) at += snprintf(to + at, LIST_BYTES - at, "%s%u", at ? "," : "", ids[i]);
	return n ? to : mode == TRACE ? "-" : "";
}

/* A member that joins for the first time after us starts at index 0. The index is unknown for earlier members, and for
 * members that rejoin after a partition.
 */
static void update_senders(const struct cpg_address *m, size_t mn, const struct cpg_address *l, size_t ln,
			   const struct cpg_address *j, size_t jn)
{
	for (size_t i = 0; i < jn; i++) {
		struct sender *s = find_sender(j[i].nodeid, j[i].pid);
		if (!s->seen) s->seen = s->known = 1;
		if (is_me(j[i].nodeid, j[i].pid)) { s->known = 1; s->next = sent; }
	}
	for (size_t i = 0; i < ln; i++)
		if (l[i].reason == CPG_REASON_NODEDOWN || l[i].reason == CPG_REASON_NODEUP) {
			struct sender *s = find_sender(l[i].nodeid, l[i].pid);
			s->seen = 1; s->known = 0;
		}
	for (size_t i = 0; i < mn; i++) find_sender(m[i].nodeid, m[i].pid)->seen = 1;
}

static void confchg(cpg_handle_t h, const struct cpg_name *g, const struct cpg_address *m, size_t mn,
		    const struct cpg_address *l, size_t ln, const struct cpg_address *j, size_t jn)
{
	static int ready;
	char text[3][LIST_BYTES];
	const char *in = addresses(text[0], m, mn, 0), *left = addresses(text[1], l, ln, 1), *joined = addresses(text[2], j, jn, 1);
	pthread_mutex_lock(&state);
	trace("view %s %s %s", in, left, joined);
	if (mode == SECTIONS) {
		update_senders(m, mn, l, ln, j, jn);
		report("conf %s n=%" PRIu64 " members=%s left=%s joined=%s", section, count, in, left, joined);
	}
	if (!ready++) report("ready node=%u pid=%u", my_node, my_pid);
	for (size_t i = 0; i < ln; i++)
		if (is_me(l[i].nodeid, l[i].pid)) left_group = 1;
	members = mn;
	tail = 0;
	tail_hash = HASH_START;
	pthread_mutex_unlock(&state);
}

static void ring_change(cpg_handle_t h, struct cpg_ring_id ring, uint32_t n, const uint32_t *ids)
{
	char text[LIST_BYTES];
	const char *in = nodes(text, ids, n);
	pthread_mutex_lock(&state);
	trace("ring %u.%" PRIx64 " %s", ring.nodeid, ring.seq, in);
	if (mode == SECTIONS) report("ring %s n=%" PRIu64 " ring=%u.%" PRIx64 " members=%s", section, count, ring.nodeid, ring.seq, in);
	pthread_mutex_unlock(&state);
}

static void quorum_change(quorum_handle_t h, uint32_t quorate, struct quorum_ring_id ring, uint32_t n, const uint32_t *ids)
{
	char text[LIST_BYTES];
	const char *in = nodes(text, ids, n);
	pthread_mutex_lock(&state);
	trace("quorum %u.%" PRIx64 " %u %s", ring.nodeid, ring.seq, quorate, in);
	if (mode == PROBE) report("view %" PRId64 " %" PRIu64 " %u %s", now_us() / 1000, ring.seq, quorate, in);
	pthread_mutex_unlock(&state);
}

static void *dispatcher(void *unused)
{
	struct pollfd p[2] = { { .events = POLLIN }, { .fd = -1, .events = POLLIN } };
	cpg_fd_get(handle, &p[0].fd);
	if (mode != SECTIONS) quorum_fd_get(quorum, &p[1].fd);
	for (;;) {
		poll(p, 2, 1000);
		cs_error_t r = cpg_dispatch(handle, CS_DISPATCH_ALL);
		if (r != CS_ERR_TRY_AGAIN) check("cpg_dispatch", r);
		r = mode == SECTIONS ? CS_OK : quorum_dispatch(quorum, CS_DISPATCH_ALL);
		if (r != CS_ERR_TRY_AGAIN) check("quorum_dispatch", r);
	}
	return NULL;
}

/* Returns 0 if the engine has refused the message for now. */
static int offer(const void *m, size_t n)
{
	struct iovec v = { .iov_base = (void *)m, .iov_len = n };
	if (mode == TRACE) {
		pthread_mutex_lock(&state);
		trace("send %" PRIu64 " %" PRIx64, sent, hash_bytes(HASH_START, m, n));
	}
	cs_error_t r = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &v, 1);
	/* libcpg sends a long message in parts. If the group changes meanwhile, the receivers drop them. */
	if (r != CS_ERR_TRY_AGAIN && r != CS_ERR_INTERRUPT) check("cpg_mcast_joined", r);
	if (mode == TRACE) {
		trace(r == CS_OK ? "taken" : "refused");
		pthread_mutex_unlock(&state);
	}
	return r == CS_OK;
}

static void multicast(const void *m, size_t n)
{
	while (!offer(m, n)) pause_us(200);
}

static const void *next_message(size_t n)
{
	static unsigned char message[MESSAGE_MAX + 8];
	fill(message, n, my_node, sent);
	return message;
}

static void await_own(void)
{
	while (own < sent) pause_us(1000);
	report("sent %" PRIu64, sent);
}

static void check_sizes(size_t min, size_t max)
{
	if (min < (mode == SECTIONS ? 1 : INDEXED_MIN) || max < min || max > MESSAGE_MAX) fail("bad sizes", 0);
}

static void send_batch(char *spec)
{
	uint64_t left[KINDS_MAX], all = 0, random;
	size_t min[KINDS_MAX], max[KINDS_MAX];
	int kinds = 0;
	char *word = strtok(spec, " ");
	random = word ? strtoull(word, NULL, 10) : 1;
	while ((word = strtok(NULL, " ")) && kinds < KINDS_MAX) {
		if (sscanf(word, "%" SCNu64 ":%zu:%zu", &left[kinds], &min[kinds], &max[kinds]) != 3) fail("bad send command", 0);
		check_sizes(min[kinds], max[kinds]);
		all += left[kinds++];
	}
	for (; all > 0; all--) {
		uint64_t pick = mix(random++) % all;
		int k = 0;
		while (pick >= left[k]) pick -= left[k++];
		left[k]--;
		size_t n = min[k] + mix(random++) % (max[k] - min[k] + 1);
		/* libcpg fragments large messages, and sleeps for a long but bounded time if the engine's queue fills up between
		 * fragments. Let the queue drain first.
		 */
		if (n > PARTS_FROM) while (own < sent) pause_us(200);
		multicast(next_message(n), n);
		sent++;
	}
	await_own();
}

static void flow(long pause)
{
	struct pollfd commands = { .fd = 0, .events = POLLIN };
	while (poll(&commands, 1, 0) == 0) {
		size_t n = 1 + mix(sent) % FLOW_MAX;
		multicast(next_message(n), n);
		sent++;
		pause_us(pause);
	}
	await_own();
}

static void set_load(int64_t interval_us, size_t min, size_t max)
{
	check_sizes(min, max);
	load.interval_us = interval_us;
	load.first_us = load.due_us = interval_us ? (now_us() / interval_us + 1) * interval_us : 0;
	load.min = min;
	load.max = max;
}

/* Sends the background load until a command is waiting. Only a probe catches up after a stall. */
static void await_command(void)
{
	struct pollfd commands = { .fd = 0, .events = POLLIN };
	while (load.interval_us) {
		const size_t n = load.min + mix(sent) % (load.max - load.min + 1);
		const int64_t before_us = now_us();
		int64_t wait_us = load.due_us - before_us;
		if (mode != PROBE && wait_us < -BACKLOG_MAX_US) load.due_us = before_us;
		if (wait_us <= 0 && members && offer(next_message(n), n)) {
			sent++;
			load.due_us += load.interval_us;
			wait_us = 0;
		} else if (wait_us <= 0) wait_us = load.interval_us < RETRY_US ? load.interval_us : RETRY_US;
		const int64_t wake_us = now_us() + wait_us;
		if (ppoll(&commands, 1, &(struct timespec){ wait_us / 1000000, wait_us % 1000000 * 1000 }, NULL) > 0) return;
		const int64_t after_us = now_us();
		if (mode == PROBE && after_us - wake_us > LATE_US)
			report("late %" PRId64 " %" PRId64, after_us / 1000, (after_us - wake_us) / 1000);
	}
}

static void join_group(void)
{
	left_group = 0;
	RETRY(cpg_join, handle, &group);
}

static void leave_group(void)
{
	pthread_mutex_lock(&state);
	trace("leave");
	trace_file = -1;
	pthread_mutex_unlock(&state);
	RETRY(cpg_leave, handle, &group);
	while (!left_group) pause_us(1000);
}

/* A probe waits for as long as it takes, because many engines may be starting on the machine. */
static void connect_engine(void)
{
	cpg_model_v1_data_t model = {
		.cpg_deliver_fn = deliver, .cpg_confchg_fn = confchg, .cpg_totem_confchg_fn = ring_change,
		.flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF,
	};
	quorum_model_v1_data_t quorum_model = { .model = QUORUM_MODEL_V1, .quorum_notify_fn = quorum_change };
	cs_error_t r = CS_OK, q = CS_OK;
	uint32_t type;
	for (int i = 0; i < CONNECT_TRIES || mode == PROBE; i++, pause_us(RETRY_US)) {
		if ((r = cpg_model_initialize(&handle, CPG_MODEL_V1, (cpg_model_data_t *)&model, NULL)) != CS_OK) continue;
		if ((r = cpg_local_get(handle, &my_node)) == CS_OK && (mode == SECTIONS
		    || (q = quorum_model_initialize(&quorum, QUORUM_MODEL_V1, (quorum_model_data_t *)&quorum_model, &type, NULL)) == CS_OK))
			return;
		cpg_finalize(handle);
	}
	check("cpg_model_initialize", r);
	check("quorum_model_initialize", q);
}

static void open_trace(const char *directory)
{
	char path[4096];
	snprintf(path, sizeof path, "%s/%u-%u.observed", directory, my_node, my_pid);
	if ((trace_file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND, 0644)) < 0) fail("open", errno);
	trace("join");
}

static void run_command(char *line)
{
	static char mark[4200];
	size_t min, max;
	long rate;
	if (!strncmp(line, "send ", 5)) send_batch(line + 5);
	else if (sscanf(line, "load %ld %zu %zu", &rate, &min, &max) == 3) set_load(rate ? 1000000 / rate : 0, min, max);
	else if (!strncmp(line, "flow ", 5)) flow(strtol(line + 5, NULL, 10));
	else if (!strncmp(line, "mark ", 5)) multicast(mark, snprintf(mark, sizeof mark, MARK "%s", line + 5));
	else if (!strncmp(line, "watch ", 6)) watched = strtoull(line + 6, NULL, 10);
	else if (!strcmp(line, "leave")) leave_group();
	else if (!strcmp(line, "join")) join_group();
	else {
		pthread_mutex_lock(&state);
		if (!strcmp(line, "status"))
			report("status members=%" PRIu64 " tail=%" PRIu64 " hash=%" PRIx64 " waiting=%" PRIu64, members, tail, tail_hash, sent - own);
		else if (!strcmp(line, "gap")) report("gap %s %" PRIu64, section, gap_ms);
		else if (!strcmp(line, "settle")) {
			trace("settled");
			report("settled");
			for (;;) pause();
		} else fail("unknown command", 0);
		pthread_mutex_unlock(&state);
	}
}

int main(int argc, char **argv)
{
	static char line[4096];
	pthread_t thread;
	if (argc == 4 && !strcmp(argv[2], "trace")) mode = TRACE;
	else if (argc == 5 && !strcmp(argv[2], "probe")) mode = PROBE;
	else if (argc != 2) return 2;
	my_pid = getpid();
	group.length = snprintf(group.value, sizeof group.value, "%s", argv[1]);
	begin_section("start", 5);
	/* While a load runs, poll for the next command. */
	setvbuf(stdin, NULL, _IONBF, 0);
	connect_engine();
	if (mode == TRACE) open_trace(argv[3]);
	pthread_create(&thread, NULL, dispatcher, NULL);
	/* A probe must see the views while the engine still refuses the join. A trace begins with its group. */
	if (mode == PROBE) {
		set_load(atoi(argv[3]) * INT64_C(1000), atoi(argv[4]), atoi(argv[4]));
		RETRY(quorum_trackstart, quorum, CS_TRACK_CHANGES);
	}
	join_group();
	if (mode == TRACE) RETRY(quorum_trackstart, quorum, CS_TRACK_CURRENT | CS_TRACK_CHANGES);
	while (await_command(), fgets(line, sizeof line, stdin) && strcmp(line, "quit\n") != 0) {
		line[strcspn(line, "\n")] = 0;
		run_command(line);
	}
	if (!left_group) leave_group();
	/* The lock keeps the dispatcher from reporting the closed connection. */
	pthread_mutex_lock(&state);
	cpg_finalize(handle);
	report("bye");
	_exit(0);
}
