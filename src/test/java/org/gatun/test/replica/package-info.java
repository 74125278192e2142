/** Tests of {@link org.gatun.Replica} on real engines, with replicas in separate processes where that matters. */
package org.gatun.test.replica;
