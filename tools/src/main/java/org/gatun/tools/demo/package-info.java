/**
 * The {@code gatun demo} command, which runs a three-node cluster on this machine. The nodes are separate daemons, and
 * the group members are Java clients. {@link org.gatun.tools.demo.Demo} runs the steps on the main thread, and each
 * member dispatches on its own thread.
 */
package org.gatun.tools.demo;
