/* Delays Ethernet frames, on kernels without netem too.
 *
 *   delayline TAP DELAY_MS JITTER_MS
 *
 * Every frame that is sent on the existing TAP device is received on it again after the delay plus a random part of
 * the jitter, so frames may be reordered. Frames beyond the capacity are dropped. Prints a line when it is ready, and
 * runs until it is killed.
 */
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { CAPACITY = 4096, FRAME_BYTES = 2048 };

static struct frame {
	struct frame *next;
	int64_t due_ms;
	ssize_t length;
	char bytes[FRAME_BYTES];
} *queue;

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

int main(int argc, char **argv)
{
	if (argc != 4) {
		fprintf(stderr, "usage: delayline TAP DELAY_MS JITTER_MS\n");
		return 2;
	}
	struct ifreq request = { .ifr_flags = IFF_TAP | IFF_NO_PI };
	struct pollfd tap = { open("/dev/net/tun", O_RDWR | O_NONBLOCK), POLLIN, 0 };
	int queued = 0;

	strncpy(request.ifr_name, argv[1], IFNAMSIZ - 1);
	if (ioctl(tap.fd, TUNSETIFF, &request) < 0) {
		perror("TUNSETIFF");
		return 1;
	}
	puts("ready");
	fflush(stdout);
	for (;;) {
		const int64_t now = now_ms();
		struct frame *frame = queue;

		if (frame && frame->due_ms <= now) {
			if (write(tap.fd, frame->bytes, frame->length) < 0) {
				perror("write");
				return 1;
			}
			queue = frame->next;
			queued--;
			free(frame);
		} else if (poll(&tap, 1, frame ? frame->due_ms - now : -1) > 0) {
			struct frame **link = &queue;

			frame = malloc(sizeof *frame);
			frame->length = read(tap.fd, frame->bytes, FRAME_BYTES);
			if (frame->length < 0) {
				perror("read");
				return 1;
			}
			if (queued == CAPACITY) {
				free(frame);
				continue;
			}
			frame->due_ms = now_ms() + atoi(argv[2]) + rand() % (atoi(argv[3]) + 1);
			while (*link && (*link)->due_ms <= frame->due_ms)
				link = &(*link)->next;
			frame->next = *link;
			*link = frame;
			queued++;
		}
	}
}
