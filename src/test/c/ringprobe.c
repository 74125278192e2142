/* A light client that reports every quorum view of its node and the latency of its own CPG messages.
 *
 *   ringprobe INTERVAL_MS BYTES
 *
 * It waits for the engine to start and exits when the engine does. A message is due at every multiple of the interval,
 * so the probes of a ring send together and the token is held in between. Times are milliseconds of CLOCK_MONOTONIC,
 * which all test hosts share. Reports on standard output:
 *
 *   view TIME RING QUORATE NODE...   a quorum notification
 *   delivered TIME DUE               an own message was delivered
 *   late TIME MS                     the probe woke up this much too late
 */
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { RETRY_MS = 50, LATE_MS = 20 };

static pid_t self;

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void on_view(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *members)
{
	printf("view %" PRId64 " %" PRIu64 " %u", now_ms(), ring, quorate);
	for (uint32_t i = 0; i < count; i++)
		printf(" %u", members[i]);
	printf("\n");
}

static void on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message,
	size_t length)
{
	int64_t due;

	if (pid == (uint32_t)self && length >= sizeof due) {
		memcpy(&due, message, sizeof due);
		printf("delivered %" PRId64 " %" PRId64 "\n", now_ms(), due);
	}
}

int main(int argc, char **argv)
{
	if (argc != 3 || atoi(argv[1]) < 1 || atoi(argv[2]) < (int)sizeof(int64_t)) {
		fprintf(stderr, "usage: ringprobe INTERVAL_MS BYTES\n");
		return 2;
	}
	const int interval = atoi(argv[1]);
	struct iovec message = { calloc(1, atoi(argv[2])), atoi(argv[2]) };
	quorum_callbacks_t quorum_callbacks = { on_view };
	cpg_callbacks_t cpg_callbacks = { on_message, NULL };
	struct cpg_name group = { 5, "probe" };
	struct pollfd fds[2] = { { .events = POLLIN }, { .events = POLLIN } };
	quorum_handle_t quorum;
	cpg_handle_t cpg;
	uint32_t type;
	int joined = 0;

	self = getpid();
	setvbuf(stdout, NULL, _IOLBF, 0);
	while (quorum_initialize(&quorum, &quorum_callbacks, &type) != CS_OK)
		usleep(RETRY_MS * 1000);
	while (quorum_trackstart(quorum, CS_TRACK_CHANGES) == CS_ERR_TRY_AGAIN)
		usleep(RETRY_MS * 1000);
	while (cpg_initialize(&cpg, &cpg_callbacks) != CS_OK)
		usleep(RETRY_MS * 1000);
	quorum_fd_get(quorum, &fds[0].fd);
	cpg_fd_get(cpg, &fds[1].fd);

	for (int64_t due = (now_ms() / interval + 1) * interval;;) {
		joined = joined || cpg_join(cpg, &group) == CS_OK;
		for (; joined && due <= now_ms(); due += interval) {
			memcpy(message.iov_base, &due, sizeof due);
			if (cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &message, 1) != CS_OK)
				break;
		}
		const int64_t before = now_ms();
		const int wait = due > before ? due - before : RETRY_MS;

		poll(fds, 2, wait);
		const int64_t after = now_ms();

		if (after - before - wait > LATE_MS)
			printf("late %" PRId64 " %" PRId64 "\n", after, after - before - wait);
		if ((fds[0].revents | fds[1].revents) & ~POLLIN)
			return 0;
		if (fds[0].revents && quorum_dispatch(quorum, CS_DISPATCH_ALL) != CS_OK)
			return 0;
		if (fds[1].revents && cpg_dispatch(cpg, CS_DISPATCH_ALL) != CS_OK)
			return 0;
	}
}
