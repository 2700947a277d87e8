/* This tool prints the transitions that machine_next allows, one "FROM EVENT TO" per line.
 * transitions.py compares them with the model. SPDX-License-Identifier: Apache-2.0 */
#include "core/machine.h"

#include <stdio.h>

#define NAME(event) [event] = #event
static const char *const events[] = {NAME(EV_INSPECT),  NAME(EV_ASK),    NAME(EV_AUTHORIZE),
                                     NAME(EV_DISPATCH), NAME(EV_SIGNED), NAME(EV_FAIL),
                                     NAME(EV_DENY),     NAME(EV_CANCEL), NAME(EV_EXPIRE),
                                     NAME(EV_VOTE),     NAME(EV_WAIT),   NAME(EV_RETURN)};
_Static_assert(sizeof(events) / sizeof(events[0]) == EV_COUNT, "an event has no name here");

int main(void)
{
    const ProtobufCEnumDescriptor *states = &cs__events__state__descriptor;
    for (unsigned i = 0; i < states->n_values; i++) {
        const Cs__Events__State from = (Cs__Events__State)states->values[i].value;
        printf("state %s %d%s\n", machine_name(from), (int)from,
               machine_final(from) ? " final" : "");
        for (enum machine_event event = EV_INSPECT; event < EV_COUNT; event++) {
            const Cs__Events__State to = machine_next(from, event);
            if (to != CS__EVENTS__STATE__STATE_UNSPECIFIED)
                printf("%s %s %s\n", machine_name(from), events[event], machine_name(to));
        }
    }
    return 0;
}
