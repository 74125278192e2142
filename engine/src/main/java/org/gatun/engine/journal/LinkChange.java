package org.gatun.engine.journal;

import java.util.List;
import org.gatun.engine.config.model.KnetLink;

/**
 * A change of this node's links to members. Immutable.
 *
 * @param down the links that have just gone down
 * @param degraded those that have just been found to lose or delay packets
 * @param up those that have just recovered from either
 * @param used the links that now carry the data to the members whose links have changed, unless they are silent too
 * @param silentMs how long the failed links had been silent. They failed within a ping interval after that began
 */
public record LinkChange(
        List<KnetLink> down, List<KnetLink> degraded, List<KnetLink> up, List<KnetLink> used, long silentMs) {
    static final LinkChange NONE = new LinkChange(List.of(), List.of(), List.of(), List.of(), 0);

    public boolean isEmpty() {
        return down.isEmpty() && degraded.isEmpty() && up.isEmpty() && used.isEmpty();
    }
}
