/* What udporder.c exchanges with its peers and with its client, udpload.c. */
#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>

enum { NODES_MAX = 250, PAYLOAD_MAX = 64 };

/* The first frame to a new client has the id of its node, and the number of nodes as its length. */
struct frame {
	enum { NONE, DATA, SKIP, JOIN } type;
	uint32_t node, length;
	uint64_t seq;
	char payload[PAYLOAD_MAX];
};

/* An abstract address, of which each network namespace has its own. */
static const struct sockaddr_un ORDER_SOCKET = { AF_UNIX, "\0udporder" };
