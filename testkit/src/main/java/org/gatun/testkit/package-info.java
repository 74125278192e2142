/** Tests of applications on a simulated cluster. Start at {@link org.gatun.testkit.TestCluster}. */
@NullMarked
package org.gatun.testkit;

import org.jspecify.annotations.NullMarked;
