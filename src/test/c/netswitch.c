/* An Ethernet switch with faults on each directed link, and a line rate and a queue on each port. It needs no netem.
 *
 *   netswitch PORTS SEED
 *
 * Forwards frames between the interfaces p1 to pPORTS. The MAC address of the host on port i ends in the byte i. Other
 * destinations are flooded. A frame may be dropped, duplicated or corrupted, then waits in the egress port's queue, and
 * is then delayed. Each link has its own random generator, so its faults depend only on the seed and on its own frames.
 *
 * Prints "ok" when it is ready, and "ok" or "failed" after each command. The caller must wait for that line before it
 * sends the next command. Exits at the end of its input. LinkFaults.java and SwitchPort.java document the values.
 *
 *   link FROM TO IPV6 CUT LOSS BURSTS MTU DUPLICATION CORRUPTION DELAY_NS JITTER_NS REORDERING REORDERING_NS
 *                   sets the faults for IPv6 frames if IPV6 is 1, and otherwise for all other frames
 *   port PORT MBIT QUEUE BURST OVERHEAD MIN_FRAME
 *   capture [FILE]  appends each unicast frame to FILE before any fault applies, after its length as a native int
 *   inject PORT N   sends the N bytes that follow the line as a frame, bypassing faults and the capture
 *
 * One packet socket serves all ports, so that each cycle needs one recvmmsg() and one sendmmsg(). Arrival times are
 * the kernel's timestamps, so reading a frame late does not add to its delay.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum {
	BATCH = 64,
	/* The minimum time between cycles, like a NIC's interrupt moderation. */
	CYCLE_NS = 25000,
	SOCKET_BUFFER_BYTES = 128 << 20,
};

/* The virtio header preserves the state of checksum offload. */
struct packet { struct virtio_net_hdr offload; struct ethhdr ethernet; unsigned char payload[ETH_MAX_MTU]; };

/* time_ns is the arrival while the frame is in a queue, and the time at which it is due afterwards. */
struct frame { struct frame *next; int64_t time_ns, delay_ns; size_t length; unsigned char packet[]; };
struct frames { struct frame *head, *tail; };

struct link {
	int cut, bursts, mtu;
	double loss, duplication, corruption, reordering;
	int64_t delay_ns, jitter_ns, reordering_ns, last_due_ns;
	unsigned short random[3];
};

struct port {
	int interface, queue_bytes, burst_bytes, overhead_bytes, min_frame_bytes;
	double ns_per_byte;
	struct frames queue, delayed;
	int64_t queued_bytes, busy_until_ns;
	unsigned burst_position;
};

static struct port *ports;
static struct link *links;
static int port_count, descriptor, capture = -1;
/* The least constant delay of any link. */
static int64_t min_delay_ns;

static int64_t max(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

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

static struct link *link_between(int from, int to, int ipv6)
{
	return &links[(from * port_count + to) * 2 + ipv6];
}

static void append(struct frames *frames, struct frame *frame)
{
	frame->next = NULL;
	*(frames->head ? &frames->tail->next : &frames->head) = frame;
	frames->tail = frame;
}

/* Frames that are due at the same time keep their order. */
static void insert_by_time(struct frames *frames, struct frame *frame)
{
	struct frame **next = &frames->head;

	if (!frames->head || frames->tail->time_ns <= frame->time_ns) {
		append(frames, frame);
		return;
	}
	while ((*next)->time_ns <= frame->time_ns)
		next = &(*next)->next;
	frame->next = *next;
	*next = frame;
}

static int64_t wire_bytes(const struct port *port, const struct frame *frame)
{
	return frame->length + port->overhead_bytes;
}

/* Returns when the line will have transmitted the first frame of the queue. */
static int64_t finish_ns(const struct port *port)
{
	const struct frame *head = port->queue.head;

	return max(port->busy_until_ns, head->time_ns) +
	       (int64_t)(max(wire_bytes(port, head), port->min_frame_bytes) * port->ns_per_byte);
}

/* Returns when the first frame leaves the queue. The port may be ahead of its line rate by one burst. */
static int64_t departure_ns(const struct port *port)
{
	return max(port->queue.head->time_ns, finish_ns(port) - (int64_t)(port->burst_bytes * port->ns_per_byte));
}

/* Moves the frames that have left the queue by this time to the delayed ones. */
static void drain(struct port *port, int64_t time_ns)
{
	for (int64_t departure; port->queue.head && (departure = departure_ns(port)) <= time_ns;) {
		struct frame *frame = port->queue.head;

		port->busy_until_ns = finish_ns(port);
		port->queue.head = frame->next;
		port->queued_bytes -= wire_bytes(port, frame);
		frame->time_ns = departure + frame->delay_ns;
		insert_by_time(&port->delayed, frame);
	}
}

static int happens(struct link *link, double probability)
{
	return probability > 0 && erand48(link->random) < probability;
}

static int64_t below(struct link *link, int64_t limit)
{
	return erand48(link->random) * limit;
}

static int64_t next_delay_ns(struct link *link, int64_t arrival_ns)
{
	int64_t delay_ns = link->delay_ns;

	if (link->jitter_ns > 0) {
		delay_ns = max(delay_ns + below(link, link->jitter_ns), link->last_due_ns - arrival_ns);
		link->last_due_ns = arrival_ns + delay_ns;
	}
	return delay_ns + (happens(link, link->reordering) ? below(link, link->reordering_ns) : 0);
}

static int is_later_fragment(const struct packet *packet)
{
	const unsigned char *ip = packet->payload;

	if (packet->ethernet.h_proto == htons(ETH_P_IP))
		return ip[6] & 0x1f || ip[7];
	return packet->ethernet.h_proto == htons(ETH_P_IPV6) && ip[6] == IPPROTO_FRAGMENT && (ip[42] || ip[43] & 0xf8);
}

/* Flips a bit after the Ethernet header. The receiver verifies no offloaded checksum, so that is computed first. */
static void corrupt(struct frame *frame, int64_t bit)
{
	struct virtio_net_hdr *offload = (struct virtio_net_hdr *)frame->packet;
	unsigned char *bytes = frame->packet + sizeof *offload;

	if (offload->flags & VIRTIO_NET_HDR_F_NEEDS_CSUM) {
		uint64_t sum = 0;

		for (size_t i = offload->csum_start; i < frame->length; i++)
			sum += bytes[i] << ((i - offload->csum_start) % 2 ? 0 : 8);
		const uint16_t checksum = htons(~(sum % 0xffff));

		memcpy(bytes + offload->csum_start + offload->csum_offset, &checksum, sizeof checksum);
	}
	offload->flags = 0;
	bytes[ETH_HLEN + bit / 8] ^= 1 << bit % 8;
}

static void forward(int from, int to, const struct packet *packet, size_t length, int64_t arrival_ns)
{
	struct link *link = link_between(from, to, packet->ethernet.h_proto == htons(ETH_P_IPV6));
	struct port *port = &ports[to];
	const int payload_bytes = length - ETH_HLEN;

	if (link->cut || (link->mtu && payload_bytes > link->mtu) || happens(link, link->loss) ||
	    (link->bursts && (int)(port->burst_position++ % (4 * link->bursts)) < link->bursts))
		return;
	/* At most one bit of a datagram is flipped, because the UDP checksum misses some two-bit errors. */
	const int64_t bit = happens(link, link->corruption) && !is_later_fragment(packet) ? below(link, payload_bytes * 8) : -1;

	for (int copies = 1 + happens(link, link->duplication); copies > 0; copies--) {
		drain(port, arrival_ns);
		if (port->ns_per_byte > 0 && port->queued_bytes > port->queue_bytes)
			return;
		struct frame *frame = malloc(sizeof *frame + sizeof packet->offload + length);

		if (!frame)
			err(1, "malloc");
		*frame = (struct frame){ .time_ns = arrival_ns, .delay_ns = next_delay_ns(link, arrival_ns), .length = length };
		memcpy(frame->packet, packet, sizeof packet->offload + length);
		if (bit >= 0)
			corrupt(frame, bit);
		append(&port->queue, frame);
		port->queued_bytes += wire_bytes(port, frame);
	}
}

static void on_frame(int interface, struct packet *packet, int length, int64_t arrival_ns)
{
	const int destination = packet->ethernet.h_dest[5] - 1;
	const int flood = packet->ethernet.h_dest[0] & 1 || destination < 0 || destination >= port_count;
	const struct iovec record[] = { { &length, sizeof length }, { &packet->ethernet, length } };
	int from = 0;

	while (from < port_count && ports[from].interface != interface)
		from++;
	if (!flood && capture >= 0 && writev(capture, record, 2) != (ssize_t)sizeof length + length)
		err(1, "capture");
	for (int to = 0; from < port_count && to < port_count; to++)
		if (to != from && (flood || to == destination))
			forward(from, to, packet, length, arrival_ns);
}

/* Queues a batch of received frames, and returns their number. */
static int receive(void)
{
	static struct packet packets[BATCH];
	static _Alignas(struct cmsghdr) char controls[BATCH][CMSG_SPACE(sizeof(struct timespec))];
	struct sockaddr_ll sources[BATCH];
	struct iovec vectors[BATCH];
	struct mmsghdr messages[BATCH];

	for (int i = 0; i < BATCH; i++) {
		vectors[i] = (struct iovec){ &packets[i], sizeof packets[i] };
		messages[i].msg_hdr = (struct msghdr){ .msg_name = &sources[i], .msg_namelen = sizeof sources[i],
						       .msg_iov = &vectors[i], .msg_iovlen = 1,
						       .msg_control = controls[i], .msg_controllen = sizeof controls[i] };
	}
	const int count = recvmmsg(descriptor, messages, BATCH, MSG_DONTWAIT, NULL);

	for (int i = 0; i < count; i++)
		on_frame(sources[i].sll_ifindex, &packets[i], messages[i].msg_len - sizeof packets[i].offload,
			 to_ns(*(struct timespec *)CMSG_DATA((struct cmsghdr *)controls[i])));
	return count;
}

/* Returns the port whose next delayed frame is due first, or NULL if there is none. */
static struct port *earliest(void)
{
	struct port *first = NULL;

	for (struct port *port = ports; port < ports + port_count; port++)
		if (port->delayed.head && (!first || port->delayed.head->time_ns < first->delayed.head->time_ns))
			first = port;
	return first;
}

static struct sockaddr_ll address_of(const struct port *port, const void *packet)
{
	struct sockaddr_ll address = { .sll_family = AF_PACKET, .sll_ifindex = port->interface };

	memcpy(&address.sll_protocol, (const char *)packet + offsetof(struct packet, ethernet.h_proto), sizeof(uint16_t));
	return address;
}

/* Sends a batch of the frames that are due. */
static void transmit(int64_t now)
{
	struct frame *frames[BATCH];
	struct sockaddr_ll addresses[BATCH];
	struct iovec vectors[BATCH];
	struct mmsghdr messages[BATCH];
	int count = 0;

	for (int i = 0; i < port_count; i++)
		drain(&ports[i], now);
	for (struct port *port; count < BATCH && (port = earliest()) && port->delayed.head->time_ns <= now; count++) {
		struct frame *frame = frames[count] = port->delayed.head;

		port->delayed.head = frame->next;
		addresses[count] = address_of(port, frame->packet);
		vectors[count] = (struct iovec){ frame->packet, sizeof(struct virtio_net_hdr) + frame->length };
		messages[count].msg_hdr = (struct msghdr){ .msg_name = &addresses[count], .msg_namelen = sizeof addresses[count],
							   .msg_iov = &vectors[count], .msg_iovlen = 1 };
	}
	/* A frame fails if the host's interface is down or has a smaller MTU. It is then lost, as on a cable. */
	for (int sent = 0; sent < count;)
		sent += max(1, sendmmsg(descriptor, messages + sent, count - sent, 0));
	while (count > 0)
		free(frames[--count]);
}

/* Returns the earliest time at which a frame can be due, or INT64_MAX if there is none. */
static int64_t next_due_ns(void)
{
	const struct port *first = earliest();
	int64_t due = first ? first->delayed.head->time_ns : INT64_MAX;

	for (const struct port *port = ports; port < ports + port_count; port++)
		if (port->queue.head && departure_ns(port) + min_delay_ns < due)
			due = departure_ns(port) + min_delay_ns;
	return due;
}

static int port_number(int number)
{
	if (number < 1 || number > port_count)
		errx(2, "no such port: %d", number);
	return number - 1;
}

static int set_link(int from, int to, int ipv6, const char *values)
{
	struct link *link = link_between(from, to, ipv6 != 0);
	const int bursts = link->bursts;
	const int count = sscanf(values, "%d %lf %d %d %lf %lf %" SCNd64 " %" SCNd64 " %lf %" SCNd64, &link->cut, &link->loss,
				 &link->bursts, &link->mtu, &link->duplication, &link->corruption, &link->delay_ns,
				 &link->jitter_ns, &link->reordering, &link->reordering_ns);

	if (link->bursts != bursts)
		ports[to].burst_position = 0;
	min_delay_ns = link->delay_ns;
	for (int i = 0; i < 2 * port_count * port_count; i++)
		if (i / 2 / port_count != i / 2 % port_count && links[i].delay_ns < min_delay_ns)
			min_delay_ns = links[i].delay_ns;
	return count == 10;
}

/* Frames that are still queued leave at the new rate. */
static int set_port(struct port *port, const char *values)
{
	double mbit = 0;

	drain(port, now_ns());
	const int count = sscanf(values, "%lf %d %d %d %d", &mbit, &port->queue_bytes, &port->burst_bytes,
				 &port->overhead_bytes, &port->min_frame_bytes);

	port->ns_per_byte = mbit > 0 ? 8000 / mbit : 0;
	port->busy_until_ns = now_ns();
	port->queued_bytes = 0;
	for (const struct frame *frame = port->queue.head; frame; frame = frame->next)
		port->queued_bytes += wire_bytes(port, frame);
	return count == 5;
}

static int inject(const struct port *port, size_t length)
{
	static struct packet packet;
	unsigned char *bytes = (unsigned char *)&packet;

	if (length > ETH_HLEN + sizeof packet.payload || fread(bytes + sizeof packet.offload, length, 1, stdin) != 1)
		errx(2, "cannot read a frame of %zu bytes", length);
	const struct sockaddr_ll address = address_of(port, &packet);

	return sendto(descriptor, &packet, sizeof packet.offload + length, 0, (const void *)&address, sizeof address) > 0;
}

/* Reads and runs one command, and returns whether it succeeded. */
static int run_command(void)
{
	char line[4096];
	int a, b, c, values = 0;

	if (!fgets(line, sizeof line, stdin))
		exit(0);
	line[strcspn(line, "\n")] = 0;
	if (sscanf(line, "link %d %d %d%n", &a, &b, &c, &values) == 3)
		return set_link(port_number(a), port_number(b), c, line + values);
	if (sscanf(line, "port %d%n", &a, &values) == 1)
		return set_port(&ports[port_number(a)], line + values);
	if (sscanf(line, "inject %d %d", &a, &b) == 2)
		return inject(&ports[port_number(a)], b);
	if (strncmp(line, "capture", strlen("capture")) != 0)
		errx(2, "unknown command: %s", line);
	if (capture >= 0)
		close(capture);
	const char *file = strchr(line, ' ');

	capture = file ? open(file + 1, O_WRONLY | O_APPEND) : -1;
	return !file || capture >= 0;
}

static void set_option(int level, int name, int value)
{
	if (setsockopt(descriptor, level, name, &value, sizeof value) < 0)
		err(1, "setsockopt %d", name);
}

int main(int argc, char **argv)
{
	if (argc != 3)
		errx(2, "usage: netswitch PORTS SEED");
	port_count = atoi(argv[1]);
	ports = calloc(port_count, sizeof *ports);
	links = calloc(2 * port_count * port_count, sizeof *links);
	for (int i = 0; i < 2 * port_count * port_count; i++) {
		const uint64_t seed = (strtoull(argv[2], NULL, 10) * 1000003 + i) * UINT64_C(0x9e3779b97f4a7c15) >> 16;

		for (int word = 0; word < 3; word++)
			links[i].random[word] = seed >> 16 * word;
	}
	for (int i = 0; i < port_count; i++) {
		char name[IFNAMSIZ];

		snprintf(name, sizeof name, "p%d", i + 1);
		ports[i].interface = if_nametoindex(name);
	}
	if ((descriptor = socket(AF_PACKET, SOCK_RAW, htons(ETH_P_ALL))) < 0)
		err(1, "socket");
	set_option(SOL_PACKET, PACKET_VNET_HDR, 1);
	set_option(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
	set_option(SOL_SOCKET, SO_TIMESTAMPNS, 1);
	set_option(SOL_SOCKET, SO_RCVBUFFORCE, SOCKET_BUFFER_BYTES);
	set_option(SOL_SOCKET, SO_SNDBUFFORCE, SOCKET_BUFFER_BYTES);
	/* Engines may have the highest priority, and must not starve their network. */
	if (sched_setscheduler(0, SCHED_RR, &(struct sched_param){ sched_get_priority_max(SCHED_RR) }) < 0)
		warn("no real-time priority");
	setvbuf(stdout, NULL, _IOLBF, 0);
	puts("ok");
	for (;;) {
		const int received = receive();
		const int64_t start = now_ns();
		struct pollfd inputs[] = { { STDIN_FILENO, POLLIN, 0 }, { descriptor, POLLIN, 0 } };

		transmit(start);
		const int64_t due = next_due_ns();
		const int64_t wait = received == BATCH ? 0 : max(0, max(due, start + CYCLE_NS) - now_ns());
		const struct timespec timeout = { wait / 1000000000, wait % 1000000000 };

		/* No new frame can be due before start + min_delay_ns, so until then an arrival need not cause a wake-up. */
		ppoll(inputs, due > start + min_delay_ns + CYCLE_NS ? 2 : 1, wait > 0 && due == INT64_MAX ? NULL : &timeout, NULL);
		if (inputs[0].revents)
			puts(run_command() ? "ok" : "failed");
	}
}
