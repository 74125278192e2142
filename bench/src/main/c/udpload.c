/* cpgload.c as a client of udporder.c: these functions replace those of libcpg. Group names are ignored. */
#include "cpgload.c"
#include "udporder.h"

static int connection;
static struct frame greeting;

cs_error_t cpg_model_initialize(cpg_handle_t *h, cpg_model_t model, cpg_model_data_t *callbacks, void *context)
{
	connection = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	if (connect(connection, (const void *)&ORDER_SOCKET, sizeof ORDER_SOCKET))
		return CS_ERR_LIBRARY;
	return recv(connection, &greeting, sizeof greeting, 0) > 0 ? CS_OK : CS_ERR_LIBRARY;
}

cs_error_t cpg_local_get(cpg_handle_t h, unsigned *node)
{
	return *node = greeting.node, CS_OK;
}

cs_error_t cpg_fd_get(cpg_handle_t h, int *fd)
{
	return *fd = connection, CS_OK;
}

static cs_error_t submit(const struct frame *f)
{
	return send(connection, f, sizeof *f, MSG_DONTWAIT) > 0 ? CS_OK : errno == EAGAIN ? CS_ERR_TRY_AGAIN : CS_ERR_LIBRARY;
}

cs_error_t cpg_join(cpg_handle_t h, const struct cpg_name *group)
{
	return submit(&(struct frame){ .type = JOIN });
}

cs_error_t cpg_mcast_joined(cpg_handle_t h, cpg_guarantee_t guarantee, const struct iovec *v, unsigned count)
{
	struct frame f = { .type = DATA, .length = v->iov_len };
	if (count != 1 || v->iov_len > PAYLOAD_MAX)
		return CS_ERR_TOO_BIG;
	memcpy(f.payload, v->iov_base, f.length);
	return submit(&f);
}

/* Dispatches one event. The caller polls again for the next. */
cs_error_t cpg_dispatch(cpg_handle_t h, cs_dispatch_flags_t flags)
{
	struct frame f;
	if (recv(connection, &f, sizeof f, 0) <= 0)
		return CS_ERR_LIBRARY;
	if (f.type == JOIN)
		on_change(h, NULL, NULL, greeting.length, NULL, 0, NULL, 0);
	else
		on_deliver(h, NULL, f.node, f.node == my_node ? my_pid : 0, f.payload, f.length);
	return CS_OK;
}
