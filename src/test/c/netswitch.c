/* An Ethernet switch with delay, loss, a line rate and finite queues, for kernels without netem.
 *
 *   netswitch PORTS DELAY_MS LOSS_PERCENT MBIT QUEUE_KIB
 *
 * Forwards IPv4 frames between the interfaces p1 to pPORTS. The MAC address of the host on port i ends in the byte i.
 * Each egress port drops frames at random, drops those that find its queue full, transmits the others at the line
 * rate, and then delays them. Prints a line when it is ready, and runs until it is killed.
 *
 * One packet socket serves all ports, so that each cycle needs one recvmmsg() and one sendmmsg(). Arrival times are
 * the kernel's timestamps, so reading a frame late does not add to its delay.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
	BATCH = 64,
	/* Preamble, frame check sequence and interframe gap. */
	WIRE_OVERHEAD_BYTES = 24,
	/* The minimum time between cycles, like a NIC's interrupt moderation. */
	CYCLE_NS = 25000,
	SOCKET_BUFFER_BYTES = 128 << 20,
};

/* The virtio header preserves the state of checksum offload. */
struct packet { struct virtio_net_hdr offload; struct ethhdr ethernet; char payload[ETH_DATA_LEN]; };
struct frame { struct frame *next; int64_t due_ns; size_t length; struct packet packet; };

static struct port { struct sockaddr_ll address; struct frame *head, *tail; int64_t busy_until_ns; } *ports;
static int port_count, descriptor;
static int64_t delay_ns;
static double loss, ns_per_byte, queue_bytes;

static int64_t to_ns(struct timespec t)
{
	return t.tv_sec * INT64_C(1000000000) + t.tv_nsec;
}

/* Uses the clock of the socket's timestamps. */
static int64_t now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return to_ns(t);
}

static void enqueue(struct port *port, const struct packet *packet, size_t length, int64_t arrival_ns)
{
	if (port->busy_until_ns < arrival_ns)
		port->busy_until_ns = arrival_ns;
	if (drand48() < loss || port->busy_until_ns - arrival_ns > queue_bytes * ns_per_byte)
		return;
	port->busy_until_ns += (int64_t)((length - sizeof packet->offload + WIRE_OVERHEAD_BYTES) * ns_per_byte);

	struct frame *frame = malloc(sizeof *frame);

	if (!frame)
		err(1, "malloc");
	frame->next = NULL;
	frame->due_ns = port->busy_until_ns + delay_ns;
	frame->length = length;
	memcpy(&frame->packet, packet, length);
	*(port->head ? &port->tail->next : &port->head) = frame;
	port->tail = frame;
}

/* Queues a batch of received frames, and returns their number. */
static int receive(void)
{
	static struct packet packets[BATCH];
	static _Alignas(struct cmsghdr) char controls[BATCH][CMSG_SPACE(sizeof(struct timespec))];
	struct iovec vectors[BATCH];
	struct mmsghdr messages[BATCH];

	for (int i = 0; i < BATCH; i++) {
		vectors[i] = (struct iovec){ &packets[i], sizeof packets[i] };
		messages[i].msg_hdr = (struct msghdr){ .msg_iov = &vectors[i], .msg_iovlen = 1,
						       .msg_control = controls[i], .msg_controllen = sizeof controls[i] };
	}
	const int count = recvmmsg(descriptor, messages, BATCH, MSG_DONTWAIT, NULL);

	for (int i = 0; i < count; i++) {
		const struct ethhdr *header = &packets[i].ethernet;
		const int64_t arrival_ns = to_ns(*(struct timespec *)CMSG_DATA((struct cmsghdr *)controls[i]));

		if (messages[i].msg_hdr.msg_flags & MSG_TRUNC)
			errx(1, "frame exceeds the MTU");
		for (int to = 1; to <= port_count; to++)
			if (header->h_dest[0] & 1 ? to != header->h_source[5] : to == header->h_dest[5])
				enqueue(&ports[to - 1], &packets[i], messages[i].msg_len, arrival_ns);
	}
	return count;
}

/* Returns the port whose next frame is due first, or NULL if all queues are empty. */
static struct port *earliest(void)
{
	struct port *first = NULL;

	for (struct port *port = ports; port < ports + port_count; port++)
		if (port->head && (!first || port->head->due_ns < first->head->due_ns))
			first = port;
	return first;
}

/* Sends a batch of the frames that are due. */
static void transmit(int64_t now)
{
	struct frame *frames[BATCH];
	struct iovec vectors[BATCH];
	struct mmsghdr messages[BATCH];
	int count = 0;

	for (struct port *port; count < BATCH && (port = earliest()) && port->head->due_ns <= now; count++) {
		frames[count] = port->head;
		port->head = port->head->next;
		vectors[count] = (struct iovec){ &frames[count]->packet, frames[count]->length };
		messages[count].msg_hdr = (struct msghdr){ .msg_name = &port->address, .msg_namelen = sizeof port->address,
							   .msg_iov = &vectors[count], .msg_iovlen = 1 };
	}
	if (count > 0 && sendmmsg(descriptor, messages, count, 0) != count)
		err(1, "sendmmsg");
	while (count > 0)
		free(frames[--count]);
}

static void set_option(int level, int name, int value)
{
	if (setsockopt(descriptor, level, name, &value, sizeof value) < 0)
		err(1, "setsockopt %d", name);
}

int main(int argc, char **argv)
{
	if (argc != 6)
		errx(2, "usage: netswitch PORTS DELAY_MS LOSS_PERCENT MBIT QUEUE_KIB");
	port_count = atoi(argv[1]);
	delay_ns = atof(argv[2]) * 1e6;
	loss = atof(argv[3]) / 100;
	ns_per_byte = 8000 / atof(argv[4]);
	queue_bytes = atof(argv[5]) * 1024;
	srand48(getpid());
	ports = calloc(port_count, sizeof *ports);
	for (int i = 0; i < port_count; i++) {
		char name[IFNAMSIZ];

		snprintf(name, sizeof name, "p%d", i + 1);
		ports[i].address = (struct sockaddr_ll){ .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_IP),
							 .sll_ifindex = if_nametoindex(name) };
	}
	if ((descriptor = socket(AF_PACKET, SOCK_RAW, htons(ETH_P_IP))) < 0)
		err(1, "socket");
	set_option(SOL_PACKET, PACKET_VNET_HDR, 1);
	set_option(SOL_SOCKET, SO_TIMESTAMPNS, 1);
	set_option(SOL_SOCKET, SO_RCVBUFFORCE, SOCKET_BUFFER_BYTES);
	puts("ready");
	fflush(stdout);
	for (;;) {
		const int received = receive();
		const int64_t start = now_ns();
		struct pollfd input = { descriptor, POLLIN, 0 };

		transmit(start);
		if (received == BATCH)
			continue;
		const struct port *next = earliest();

		if (!next) {
			ppoll(&input, 1, NULL, NULL);
			continue;
		}
		const int64_t due = next->head->due_ns;
		const int64_t wait = (due > start + CYCLE_NS ? due : start + CYCLE_NS) - now_ns();

		/* No new frame can be due before start + delay_ns, so until then an arrival need not cause a wake-up. */
		if (wait > 0)
			ppoll(&input, due > start + delay_ns + CYCLE_NS,
			      &(struct timespec){ wait / 1000000000, wait % 1000000000 }, NULL);
	}
}
