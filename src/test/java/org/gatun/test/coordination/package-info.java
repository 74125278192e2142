/** Checks the histories of a {@link org.gatun.coordination.Store} and its locks under faults. */
package org.gatun.test.coordination;
