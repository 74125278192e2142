package org.gatun.ipc;

import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.linux.Epoll;

/**
 * Maps the user data of epoll events to their handlers. The data includes a generation, so that an event fetched before
 * its descriptor was closed does not reach the slot's next handler. Not thread-safe.
 * <pre>
 *  bits    meaning
 *  48..63  group: distinguishes the server's descriptors from the owner's
 *  24..47  generation of the slot
 *   0..23  slot index
 * </pre>
 */
final class PollTable {
    private static final int PLACE_BITS = 24;
    private static final int GROUP_SHIFT = 48;
    private static final int PLACE_MASK = (1 << PLACE_BITS) - 1;

    private final int epollFd;
    private final long group;
    private final List<Pollable> places = new ArrayList<>();
    private final List<Integer> free = new ArrayList<>();
    private int[] generations = new int[64];

    PollTable(final int epollFd, final int group) {
        this.epollFd = epollFd;
        this.group = (long)group << GROUP_SHIFT;
    }

    boolean owns(final long data) {
        return data >>> GROUP_SHIFT == group >>> GROUP_SHIFT;
    }

    /** Allocates a slot for a handler and returns the user data to register with epoll. */
    long enter(final Pollable pollable) {
        final int place;
        if (free.isEmpty()) {
            place = places.size();
            places.add(pollable);
            if (place == generations.length) {
                generations = java.util.Arrays.copyOf(generations, 2 * place);
            }
        } else {
            place = free.removeLast();
            places.set(place, pollable);
        }
        return group | (long)(generations[place] & PLACE_MASK) << PLACE_BITS | place;
    }

    /** Frees a slot. Later events with this {@code data} are ignored. */
    void leave(final long data) {
        final int place = (int)data & PLACE_MASK;
        if (find(data) != null) {
            places.set(place, null);
            generations[place]++;
            free.add(place);
        }
    }

    Pollable find(final long data) {
        final int place = (int)data & PLACE_MASK;
        return place < places.size() && (data >>> PLACE_BITS & PLACE_MASK) == (generations[place] & PLACE_MASK)
            ? places.get(place) : null;
    }

    int add(final int fd, final int events, final long data) {
        return Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_ADD, fd, events, data);
    }

    int change(final int fd, final int events, final long data) {
        return Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_MOD, fd, events, data);
    }

    void remove(final int fd) {
        Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_DEL, fd, 0, 0);
    }
}
