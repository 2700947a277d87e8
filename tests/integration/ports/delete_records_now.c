/* Deletes a partition's records before an offset, for tests of whole installations.
 * Usage: delete_records BOOTSTRAP TOPIC PARTITION OFFSET
 * SPDX-License-Identifier: Apache-2.0 */
#include "delete_records.h"

#include <stdio.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
    if (argc != 5) {
        fputs("usage: delete_records BOOTSTRAP TOPIC PARTITION OFFSET\n", stderr);
        return 64;
    }
    const int partition = (int)strtol(argv[3], NULL, 10);
    return delete_records(argv[1], argv[2], partition, strtoll(argv[4], NULL, 10)) ? 0 : 1;
}
