/* Declarations shared by the driver's source files. See main.c for the command language. */
#ifndef DRIVER_H
#define DRIVER_H

#include <corosync/corotypes.h>
#include <stddef.h>
#include <stdint.h>

#define WORDS_MAX 72

/* The words of one command, with escapes expanded. Each is NUL-terminated. */
struct command {
	int count;
	char *word[WORDS_MAX];
	size_t length[WORDS_MAX];
};

struct call {
	const char *name;
	void (*run)(struct command *command);
};

/* A library's handles, by their names in the script. A name keeps its handle after the handle is finalised. */
struct handles {
	int count;
	char name[64][32];
	uint64_t handle[64];
};

/* Returns the slot of the named handle. A new slot is initialised with an invalid handle. */
uint64_t *handle_of(struct handles *handles, const char *name);
const char *name_of(const struct handles *handles, uint64_t handle);

/* Dispatches one pending event and returns the library's result. */
typedef cs_error_t (*dispatch_one)(uint64_t handle);
/* Dispatches until the handle has received this many more callbacks, or a timeout of a few seconds expires. */
void await_calls(dispatch_one dispatch, uint64_t handle, int fd, int count);
/* Every callback must call this. */
void called(void);

/* Prints the first line of a report: the error code, optionally followed by results. */
void report(cs_error_t error);
void report_with(cs_error_t error, const char *format, ...) __attribute__((format(printf, 2, 3)));
void report_descriptor(cs_error_t error, int fd);
/* Prints short byte strings in full, and long ones as length and checksum. */
void put_bytes(const void *bytes, size_t length);
void put_nodes(const char *what, const uint32_t *nodes, size_t count);

unsigned long number(const struct command *command, int index);
/* Returns NULL if the word is missing or is "NULL". */
char *text(struct command *command, int index);

extern const struct call cfg_calls[], cmap_calls[], cpg_calls[], quorum_calls[], sam_calls[], votequorum_calls[];

/* Finalises all handles. */
void reset_cfg(void);
void reset_cmap(void);
void reset_cpg(void);
void reset_quorum(void);
void reset_votequorum(void);

#endif
