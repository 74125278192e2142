/* A test driver for all corosync libraries. It reads one call per line from standard input and reports the result.
 * The classes in org.gatun.test.api are the equivalent driver for the Java client.
 *
 * A line consists of a call name and its arguments. Except for libsam, the first argument is the script's name for the
 * handle. Words are separated by single spaces. "%41" is a byte, "ab*3" is "ababab", "@100" is 100 bytes of a pattern,
 * "NULL" is a null pointer, and a lone "%" is the empty string. The response is a line with the error code and the
 * results, a line indented by two spaces for each callback, and a line with a dot. Additional commands:
 *
 *   LIBRARY_wait HANDLE COUNT    dispatches until COUNT callbacks have run
 *   cpg_iterate, cmap_iterate    run a complete iteration
 *   cpg_flood HANDLE SIZE        multicasts until flow control rejects a message, then waits for all deliveries
 *   sam_asked                    waits for two health checks; sam_sick makes the health check fail
 *   sam_stubborn                 reports SIGTERM but otherwise ignores it
 *   exit STATUS                  exits
 *   reset                        finalises all handles
 *
 * After sam_register, a child process is the driver. A restarted instance also responds to sam_register.
 * sam_mark_failed responds only on failure.
 */
#include "driver.h"
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define TIMEOUT_MS 10000
#define STEP_MS 20
#define NO_HANDLE 0x7777777700000063u
#define SHORT_MAX 64

static int calls;

uint64_t *handle_of(struct handles *handles, const char *name)
{
	for (int i = 0; i < handles->count; i++)
		if (strcmp(handles->name[i], name) == 0)
			return &handles->handle[i];
	if (handles->count == 64 || strlen(name) > 31) {
		fprintf(stderr, "too many handles, or too long a name: %s\n", name);
		exit(2);
	}
	strcpy(handles->name[handles->count], name);
	handles->handle[handles->count] = NO_HANDLE;
	return &handles->handle[handles->count++];
}

const char *name_of(const struct handles *handles, uint64_t handle)
{
	for (int i = handles->count - 1; i >= 0; i--)
		if (handles->handle[i] == handle)
			return handles->name[i];
	return "?";
}

static long now_ms(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

void called(void)
{
	calls++;
}

void await_calls(dispatch_one dispatch, uint64_t handle, int fd, int count)
{
	struct pollfd descriptor = {.fd = fd, .events = POLLIN};
	long deadline = now_ms() + TIMEOUT_MS;
	int expected = calls + count;

	printf("1\n");
	while (calls < expected) {
		cs_error_t error = dispatch(handle);

		if (now_ms() > deadline || (error != CS_OK && error != CS_ERR_TRY_AGAIN)) {
			printf("  gave up: error=%d, missing=%d\n", error, expected - calls);
			return;
		}
		if (error == CS_ERR_TRY_AGAIN)
			poll(&descriptor, 1, STEP_MS);
	}
}

void report(cs_error_t error)
{
	printf("%d\n", error);
}

void report_with(cs_error_t error, const char *format, ...)
{
	va_list arguments;

	printf("%d", error);
	if (error == CS_OK) {
		va_start(arguments, format);
		printf(" ");
		vprintf(format, arguments);
		va_end(arguments);
	}
	printf("\n");
}

void report_descriptor(cs_error_t error, int fd)
{
	report_with(error, "%s", fd >= 0 ? "a descriptor" : "none");
}

void put_bytes(const void *bytes, size_t length)
{
	const unsigned char *byte = bytes;
	uint32_t sum = 2166136261u;

	if (length == 0)
		printf("%%");
	for (size_t i = 0; i < length; i++) {
		sum = (sum ^ byte[i]) * 16777619u;
		if (length <= SHORT_MAX) {
			if (byte[i] > ' ' && byte[i] < 127 && byte[i] != '%')
				printf("%c", byte[i]);
			else
				printf("%%%02x", byte[i]);
		}
	}
	if (length > SHORT_MAX)
		printf("%zu:%08x", length, sum);
}

void put_nodes(const char *what, const uint32_t *nodes, size_t count)
{
	printf(" %s=", what);
	for (size_t i = 0; i < count; i++)
		printf("%s%u", i > 0 ? "," : "", nodes[i]);
}

unsigned long number(const struct command *command, int index)
{
	return index < command->count ? strtoul(command->word[index], NULL, 0) : 0;
}

char *text(struct command *command, int index)
{
	return index < command->count && strcmp(command->word[index], "NULL") != 0 ? command->word[index] : NULL;
}

static size_t unescape(char *to, const char *from, size_t length)
{
	size_t count = 0;

	for (size_t i = 0; i < length; i++) {
		char digits[3] = {from[i], i + 1 < length ? from[i + 1] : 0, 0};

		if (from[i] == '%' && i + 2 < length) {
			digits[0] = from[i + 1];
			digits[1] = from[i + 2];
			to[count++] = (char)strtoul(digits, NULL, 16);
			i += 2;
		} else if (from[i] != '%') {
			to[count++] = from[i];
		}
	}
	return count;
}

static void add_word(struct command *command, const char *word)
{
	size_t length = strlen(word);
	const char *star = strrchr(word, '*');
	size_t times = 1;
	char *bytes;

	if (word[0] == '@') {
		length = strtoul(word + 1, NULL, 10);
		bytes = malloc(length + 1);
		for (size_t i = 0; i < length; i++)
			bytes[i] = (char)(i * 167 + (i >> 8) * 13);
	} else {
		if (star != NULL && star > word && star[1] >= '0' && star[1] <= '9') {
			length = star - word;
			times = strtoul(star + 1, NULL, 10);
		}
		bytes = malloc(length * times + 1);
		length = unescape(bytes, word, length);
		for (size_t i = 1; i < times; i++)
			memcpy(bytes + i * length, bytes, length);
		length *= times;
	}
	bytes[length] = 0;
	command->word[command->count] = bytes;
	command->length[command->count++] = length;
}

static const struct call *find(const struct command *command)
{
	const struct call *all[] = {cfg_calls, cmap_calls, cpg_calls, quorum_calls, sam_calls, votequorum_calls};

	for (int i = 0; i < 6; i++)
		for (const struct call *call = all[i]; call->name != NULL; call++)
			if (strcmp(call->name, command->word[0]) == 0 && (all[i] == sam_calls || command->count > 1))
				return call;
	return NULL;
}

static void reset(void)
{
	reset_cfg();
	reset_cmap();
	reset_cpg();
	reset_quorum();
	reset_votequorum();
}

int main(void)
{
	static char line[4096];

	while (fgets(line, sizeof line, stdin) != NULL) {
		struct command command = {0};
		const struct call *call;
		char *rest = NULL;

		line[strcspn(line, "\n")] = 0;
		for (char *word = strtok_r(line, " ", &rest); word != NULL && command.count < WORDS_MAX; word = strtok_r(NULL, " ", &rest))
			add_word(&command, word);
		if (command.count == 0)
			continue;
		call = find(&command);
		if (call != NULL) {
			call->run(&command);
		} else if (strcmp(command.word[0], "reset") == 0) {
			reset();
		} else {
			printf("no such call\n");
		}
		for (int i = 0; i < command.count; i++)
			free(command.word[i]);
		printf(".\n");
		fflush(stdout);
	}
	return 0;
}
