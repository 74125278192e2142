/* The minimal UDP ordering: a lower limit for any engine that runs in its own process.
 *
 *   udporder NODE ADDRESS...   runs the node with that id; the IPv4 addresses are those of the nodes 1, 2 and so on
 *
 * Sequence numbers are assigned round robin: of N nodes, node i owns i - 1, i - 1 + N and so on. A node sends a message to
 * all others with its next number. A node that receives a higher number than its own next one gives that up with a
 * SKIP. Every node delivers the frames in the order of their numbers.
 *
 * There is no encryption, retransmission, flow control or membership, so one lost datagram stops delivery for good.
 * The process prints "ready" once it has its sockets, and runs until killed. It serves one client, udpload.c, which the
 * next connection replaces. All nodes must get a new client for each load.
 */
#define _GNU_SOURCE
#include "udporder.h"
#include <arpa/inet.h>
#include <err.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { PORT = 5405, WINDOW = 4096, BATCH = 16 };

/* The frames that await delivery, by sequence number. The type of an empty slot is NONE. */
static struct frame window[WINDOW];
static struct sockaddr_in addresses[NODES_MAX];
static unsigned my_node, nodes, joins;
static uint64_t next_own, next_delivery;
static int udp, client = -1;

static void store(const struct frame *f)
{
	if (f->seq - next_delivery >= WINDOW)
		errx(1, "a datagram was lost, or the load is too high");
	window[f->seq % WINDOW] = *f;
}

static void multicast(struct frame f)
{
	struct iovec v = { &f, sizeof f };
	struct mmsghdr copies[NODES_MAX];
	f.node = my_node, f.seq = next_own;
	next_own += nodes;
	for (unsigned i = 0; i < nodes - 1; i++)
		copies[i].msg_hdr = (struct msghdr){ .msg_name = &addresses[(my_node + i) % nodes],
						     .msg_namelen = sizeof *addresses, .msg_iov = &v, .msg_iovlen = 1 };
	if (sendmmsg(udp, copies, nodes - 1, 0) != (int)nodes - 1)
		err(1, "sendmmsg");
	store(&f);
}

static void receive(void)
{
	struct frame frames[BATCH];
	struct iovec v[BATCH];
	struct mmsghdr headers[BATCH];
	for (int i = 0; i < BATCH; i++) {
		v[i] = (struct iovec){ &frames[i], sizeof *frames };
		headers[i].msg_hdr = (struct msghdr){ .msg_iov = &v[i], .msg_iovlen = 1 };
	}
	for (int i = 0, count = recvmmsg(udp, headers, BATCH, MSG_DONTWAIT, NULL); i < count; i++) {
		store(&frames[i]);
		while (next_own < frames[i].seq)
			multicast((struct frame){ .type = SKIP });
	}
}

/* Passes the ordered messages to the client. Of the joins, it gets only the one that completes its group. */
static void deliver(void)
{
	for (struct frame *f; (f = &window[next_delivery % WINDOW])->type != NONE; f->type = NONE, next_delivery++)
		if (f->type == DATA || (f->type == JOIN && ++joins % nodes == 0))
			send(client, f, sizeof *f, MSG_NOSIGNAL);
}

int main(int argc, char **argv)
{
	nodes = argc - 2;
	if (argc < 4 || nodes > NODES_MAX || (my_node = atoi(argv[1])) < 1 || my_node > nodes)
		errx(1, "usage: udporder NODE ADDRESS ADDRESS...");
	for (unsigned i = 0; i < nodes; i++)
		addresses[i] = (struct sockaddr_in){ AF_INET, htons(PORT), { inet_addr(argv[i + 2]) }, { 0 } };
	next_own = my_node - 1;
	udp = socket(AF_INET, SOCK_DGRAM, 0);
	const int listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	if (bind(udp, (void *)&addresses[my_node - 1], sizeof *addresses) ||
	    bind(listener, (const void *)&ORDER_SOCKET, sizeof ORDER_SOCKET) || listen(listener, 1))
		err(1, "bind");
	dprintf(STDOUT_FILENO, "ready\n");
	for (;;) {
		struct pollfd p[] = { { udp, POLLIN, 0 }, { client, POLLIN, 0 }, { listener, POLLIN, 0 } };
		struct frame f;
		ppoll(p, 3, NULL, NULL);
		if (p[0].revents)
			receive();
		if (p[1].revents && recv(client, &f, sizeof f, 0) == sizeof f)
			multicast(f);
		else if (p[1].revents)
			close(client), client = -1;
		deliver();
		if (p[2].revents) {
			close(client);
			client = accept(listener, NULL, NULL);
			send(client, &(struct frame){ .node = my_node, .length = nodes }, sizeof f, MSG_NOSIGNAL);
		}
	}
}
