/* A libqb client for the tests: qbclient SERVICE MODE [COUNT LENGTH]. Reports its actions on standard output. */
#include <errno.h>
#include <qb/qbipcc.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MAX (1024 * 1024)
static char buffer[MAX + 64], response[MAX + 64];

static int report(const char *what, long value)
{
	printf("%s %ld\n", what, value);
	fflush(stdout);
	return value < 0;
}

static struct qb_ipc_request_header *request(int id, int size)
{
	struct qb_ipc_request_header *header = (struct qb_ipc_request_header *)buffer;
	header->id = id;
	header->size = size;
	return header;
}

static long echo(qb_ipcc_connection_t *c, int i, int length)
{
	struct qb_ipc_response_header *header = (struct qb_ipc_response_header *)response;
	int size = sizeof(struct qb_ipc_request_header) + length;
	struct iovec iov = { request(0, size), size };
	ssize_t n;

	memset(buffer + sizeof(struct qb_ipc_request_header), i, length);
	n = qb_ipcc_sendv_recv(c, &iov, 1, response, MAX, -1);
	if (n != (ssize_t)sizeof(*header) + length || header->size != n || header->error != 1)
		return n < 0 ? n : -EBADMSG;
	return memcmp(response + sizeof(*header), buffer + sizeof(struct qb_ipc_request_header), length) ? -EIO : 0;
}

static long request_events(qb_ipcc_connection_t *c, int count, int length)
{
	struct iovec iov = { request(1, 24), 24 };
	((int32_t *)buffer)[4] = count;
	((int32_t *)buffer)[5] = length;
	return qb_ipcc_sendv_recv(c, &iov, 1, response, MAX, -1);
}

static long receive_events(qb_ipcc_connection_t *c, int count, int length, int timeout_ms)
{
	for (int i = 0; i < count; i++) {
		ssize_t n = qb_ipcc_event_recv(c, response, MAX, timeout_ms);
		if (n != 32 + length || ((int32_t *)response)[6] != i || (length && response[n - 1] != (char)i))
			return n < 0 ? n : -EBADMSG;
	}
	return qb_ipcc_event_recv(c, response, MAX, 0) == -EAGAIN ? count : -EEXIST;
}

int main(int argc, char **argv)
{
	const char *mode = argv[2];
	int count = argc > 3 ? atoi(argv[3]) : 0, length = argc > 4 ? atoi(argv[4]) : 0;
	qb_ipcc_connection_t *c = qb_ipcc_connect(argv[1], MAX);
	long rc = 0;

	if (c == NULL)
		return report("refused", -errno);
	report("connected", qb_ipcc_get_buffer_size(c));
	if (!strcmp(mode, "echo")) {
		for (int i = 0; i < count && rc == 0; i++)
			rc = echo(c, i, length);
		report("echo", rc ? rc : count);
	} else if (!strcmp(mode, "events")) {
		rc = request_events(c, count, length);
		report("asked", rc);
		report("events", receive_events(c, count, length, 10000));
	} else if (!strcmp(mode, "slow")) {
		rc = request_events(c, count, length);
		report("asked", rc);
		getchar();
		report("events", receive_events(c, count, length, 10000));
	} else if (!strcmp(mode, "prompt")) {
		for (int i = 0; i < count && rc >= 0; i++) {
			rc = request_events(c, length, 0);
			rc = rc < 0 ? rc : receive_events(c, length, 0, 0);
		}
		report("prompt", rc);
	} else if (!strcmp(mode, "flood")) {
		struct iovec iov = { request(2, 16 + length), 16 + length };
		report("flooding", 0);
		for (;;)
			qb_ipcc_sendv(c, &iov, 1);
	} else if (!strcmp(mode, "limit")) {
		struct iovec iov = { request(2, 16), 16 };
		getchar();
		report("one", qb_ipcc_sendv(c, &iov, 1));
		qb_ipcc_fc_enable_max_set(c, 2);
		report("two", qb_ipcc_sendv(c, &iov, 1));
	} else if (!strcmp(mode, "wait")) {
		report("end", qb_ipcc_event_recv(c, response, MAX, -1));
	}
	qb_ipcc_disconnect(c);
	return 0;
}
