/* Measures the scheduling delay of this machine. It sleeps for 2 ms at a time, and prints each new maximum of the time
 * by which it woke up late, in microseconds. It exits when standard input is readable or closed.
 */
#include <poll.h>
#include <stdio.h>
#include <time.h>

#define SLEEP_MS 2

static long now_us(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

int main(void)
{
	struct pollfd input = { .fd = 0, .events = POLLIN };
	long longest = -1, before = now_us();
	setvbuf(stdout, NULL, _IOLBF, 0);
	while (poll(&input, 1, SLEEP_MS) == 0) {
		const long now = now_us(), delay = now - before - SLEEP_MS * 1000;
		if (delay > longest)
			printf("%ld\n", longest = delay);
		before = now;
	}
	return 0;
}
