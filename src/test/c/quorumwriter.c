/* A CPG member that writes as pmxcfs does: it takes a message that it receives while it has quorum for a completed write.
 *
 *   quorumwriter NODE PER_SECOND
 *
 * Sends the writes NODE.1, NODE.2 and so on at random intervals, also without quorum. Prints a line for each callback,
 * within FLUSH_MS. Exits at the end of its input, or if it loses the engine.
 *
 *   completed ID TIME    a write of any node has arrived with quorum
 *   refused ID TIME      it has arrived without quorum
 *   group MEMBERS TIME
 *   ring RING NODES TIME            the following writes belong to this ring; NODES is a list such as 1,2
 *   quorum QUORATE RING NODES TIME
 */
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <err.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { WRITE_BYTES = 200, FLUSH_MS = 100, RETRY_US = 20000 };

static quorum_handle_t quorum;
static uint32_t is_quorate;

static int64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * INT64_C(1000) + now.tv_nsec / 1000000;
}

/* Ends a line with the time of day, as the engines log it. */
static void print_time(void)
{
	struct timespec now;
	struct tm day;

	clock_gettime(CLOCK_REALTIME, &now);
	localtime_r(&now.tv_sec, &day);
	printf(" %02d:%02d:%02d.%06ld\n", day.tm_hour, day.tm_min, day.tm_sec, now.tv_nsec / 1000);
}

static void check(cs_error_t result, const char *call)
{
	if (result != CS_OK)
		errx(1, "%s failed: error=%d", call, result);
}

static void print_ring(uint64_t ring, uint32_t count, const uint32_t *nodes)
{
	printf(" %" PRIx64, ring);
	for (uint32_t i = 0; i < count; i++)
		printf("%c%" PRIu32, i ? ',' : ' ', nodes[i]);
	print_time();
}

static void on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t count, const uint32_t *nodes)
{
	printf("ring");
	print_ring(ring.seq, count, nodes);
}

static void on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *nodes)
{
	is_quorate = quorate;
	printf("quorum %" PRIu32, quorate);
	print_ring(ring, count, nodes);
}

static void on_group(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members, size_t count,
	const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	printf("group %zu", count);
	print_time();
}

static void on_write(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *id, size_t length)
{
	/* The quorum has a connection of its own. A notification that the engine sent before this message must count. */
	check(quorum_dispatch(quorum, CS_DISPATCH_ALL), "quorum_dispatch");
	printf("%s %s", is_quorate ? "completed" : "refused", (const char *)id);
	print_time();
}

int main(int argc, char **argv)
{
	struct pollfd fds[] = { { .events = POLLIN }, { .events = POLLIN }, { .fd = STDIN_FILENO, .events = POLLIN } };
	char message[WRITE_BYTES] = "";
	int64_t write_at = 0, flush_at = 0;
	cpg_model_v1_data_t model = { CPG_MODEL_V1, on_write, on_group, on_ring, 0 };
	cpg_handle_t cpg;
	cs_error_t result;
	uint32_t type;
	long sent = 0;

	if (argc != 3)
		errx(2, "usage: quorumwriter NODE PER_SECOND");
	check(quorum_initialize(&quorum, &(quorum_callbacks_t){ on_quorum }, &type), "quorum_initialize");
	while ((result = quorum_trackstart(quorum, CS_TRACK_CHANGES)) == CS_ERR_TRY_AGAIN)
		usleep(RETRY_US);
	check(result, "quorum_trackstart");
	check(cpg_model_initialize(&cpg, CPG_MODEL_V1, (cpg_model_data_t *)&model, NULL), "cpg_model_initialize");
	while ((result = cpg_join(cpg, &(struct cpg_name){ 6, "writes" })) == CS_ERR_TRY_AGAIN)
		usleep(RETRY_US);
	check(result, "cpg_join");
	check(quorum_fd_get(quorum, &fds[0].fd), "quorum_fd_get");
	check(cpg_fd_get(cpg, &fds[1].fd), "cpg_fd_get");
	srand48(getpid());

	while (!fds[2].revents) {
		int64_t now = now_ms();

		if (now >= write_at) {
			snprintf(message, sizeof message, "%s.%ld", argv[1], sent + 1);
			sent += cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &(struct iovec){ message, sizeof message }, 1) == CS_OK;
			write_at = now + 1 + drand48() * 2000 / atoi(argv[2]);
		}
		if (now >= flush_at) {
			fflush(stdout);
			flush_at = now + FLUSH_MS;
		}
		poll(fds, 3, (write_at < flush_at ? write_at : flush_at) - now);
		if (fds[0].revents)
			check(quorum_dispatch(quorum, CS_DISPATCH_ALL), "quorum_dispatch");
		if (fds[1].revents)
			check(cpg_dispatch(cpg, CS_DISPATCH_ALL), "cpg_dispatch");
	}
	return 0;
}
