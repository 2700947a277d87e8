/* Runs countersign-keyd as a service under its own user. The service process reads the
 * configuration and listens on keyd.socket. It never loads the PKCS #11 module and never reads a
 * worker's request: a key daemon process of its own serves each connection (keyd_listener.h).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Is the whole of main() for the service and for its command 'ping'. Returns the exit status. */
int keyd_service_main(int argc, char **argv);
