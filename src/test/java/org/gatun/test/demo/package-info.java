/** Runs {@code gatun demo} as a user would. */
package org.gatun.test.demo;
