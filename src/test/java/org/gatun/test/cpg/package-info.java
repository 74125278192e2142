/** Tests closed process groups from the client's side, with the same suite for every engine. */
package org.gatun.test.cpg;
