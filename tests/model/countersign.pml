/* One request from its submission to its final state, with crashes, repeats and zombies at every step; see README.md.
 * SPDX-License-Identifier: Apache-2.0 */

/* What may happen in a life, and which bug is in it: `run` gives them to the search, so that one compiled search serves all. */
byte bug;
byte faults;    /* crashes, lost messages, lost acknowledgements, failed timestamps: all of them together */
byte moves;     /* the scheduler's partition goes to the other scheduler; the first one may not know it yet */
byte job_moves; /* the same for the signers' partition */
byte tries = 2; /* of the client */
byte ticks;     /* deadlines that may pass; without one everything has to end by itself */
byte cancels;
byte others;    /* transactions about another request of the same partition */
byte revisions; /* of the policy, while people are asked */
byte quorum;
bool denials;
bool refusals;  /* what can never succeed: a submitter without permission, an artifact that does not parse, a key that refuses */
byte returns;   /* jobs that a signer gives back, because something is missing */
bool hash;      /* a hash request: neither inspection nor approval */
byte begins;    /* 0: with the client; RECEIVED: answered and in Kafka; QUEUED: authorized */

#define GIVEN(name) if (getenv(#name) != 0) now.name = atoi(getenv(#name));
inline read_parameters()
{
    c_code {
        GIVEN(bug)
        GIVEN(faults)
        GIVEN(moves)
        GIVEN(job_moves)
        GIVEN(tries)
        GIVEN(ticks)
        GIVEN(cancels)
        GIVEN(others)
        GIVEN(revisions)
        GIVEN(quorum)
        GIVEN(denials)
        GIVEN(refusals)
        GIVEN(returns)
        GIVEN(hash)
        GIVEN(begins)
    }
}

/* States and events of scheduler/core/machine.h; transitions.py compares all of it with the code. */
#define UNSPECIFIED 0
#define RECEIVED 1
#define AWAITING_ARTIFACT 2
#define INSPECTING 3
#define AWAITING_APPROVAL 4
#define QUEUED 5
#define SIGNING 6
#define COMPLETED 7
#define FAILED 8
#define DENIED 9
#define CANCELED 10
#define EXPIRED 11

#define EV_INSPECT 1
#define EV_ASK 2
#define EV_AUTHORIZE 3
#define EV_DISPATCH 4
#define EV_SIGNED 5
#define EV_FAIL 6
#define EV_DENY 7
#define EV_CANCEL 8
#define EV_EXPIRE 9
#define EV_VOTE 10
#define EV_WAIT 11
#define EV_RETURN 12

#define T(from, with, to) :: (state == from && event == with) -> target = to
/* The code has these, too, and the model leaves them out. */
#define LEFT_OUT(from, with, to, why)

inline machine_next(state, event, target)
{
    if
    T(RECEIVED, EV_INSPECT, INSPECTING)
    T(RECEIVED, EV_AUTHORIZE, QUEUED)
    T(RECEIVED, EV_FAIL, FAILED)
    T(INSPECTING, EV_ASK, AWAITING_APPROVAL)
    T(INSPECTING, EV_AUTHORIZE, QUEUED)
    T(INSPECTING, EV_FAIL, FAILED)
    T(INSPECTING, EV_CANCEL, CANCELED)
    T(INSPECTING, EV_WAIT, INSPECTING)
    T(AWAITING_APPROVAL, EV_VOTE, AWAITING_APPROVAL)
    T(AWAITING_APPROVAL, EV_ASK, AWAITING_APPROVAL)
    T(AWAITING_APPROVAL, EV_INSPECT, INSPECTING)
    T(AWAITING_APPROVAL, EV_AUTHORIZE, QUEUED)
    T(AWAITING_APPROVAL, EV_DENY, DENIED)
    T(AWAITING_APPROVAL, EV_CANCEL, CANCELED)
    T(AWAITING_APPROVAL, EV_EXPIRE, EXPIRED)
    T(QUEUED, EV_DISPATCH, SIGNING)
    T(QUEUED, EV_CANCEL, CANCELED)
    T(QUEUED, EV_EXPIRE, EXPIRED)
    T(SIGNING, EV_SIGNED, COMPLETED)
    T(SIGNING, EV_FAIL, FAILED)
    T(SIGNING, EV_WAIT, SIGNING)
    T(SIGNING, EV_RETURN, QUEUED)
    T(SIGNING, EV_CANCEL, CANCELED)
    T(SIGNING, EV_EXPIRE, EXPIRED)
    :: else -> target = UNSPECIFIED
    fi
}
LEFT_OUT(RECEIVED, EV_CANCEL, CANCELED, no transaction ends in RECEIVED)
LEFT_OUT(INSPECTING, EV_INSPECT, INSPECTING, an inspection that missed its key begins anew: like EV_WAIT and another round)
LEFT_OUT(AWAITING_ARTIFACT, EV_INSPECT, INSPECTING, nothing leads to AWAITING_ARTIFACT yet)
LEFT_OUT(AWAITING_ARTIFACT, EV_FAIL, FAILED, nothing leads to AWAITING_ARTIFACT yet)
LEFT_OUT(AWAITING_ARTIFACT, EV_CANCEL, CANCELED, nothing leads to AWAITING_ARTIFACT yet)
LEFT_OUT(AWAITING_ARTIFACT, EV_EXPIRE, EXPIRED, nothing leads to AWAITING_ARTIFACT yet)
LEFT_OUT(AWAITING_APPROVAL, EV_FAIL, FAILED, a policy that was removed: like EV_EXPIRE a step of the clock)
LEFT_OUT(QUEUED, EV_FAIL, FAILED, a job that no event can carry: like EV_EXPIRE a step of the clock)

#define IS_FINAL(s) ((s) >= COMPLETED)

/* --- MariaDB: what survives, changed by whole transactions --- */
byte st;            /* requests.state; 0: no row */
byte ver;           /* requests.version */
byte votes;         /* bit by approver */
byte round;         /* of authorization; with it a job's id */
byte returned;      /* how often its job came back: each try has a number */
byte final_row;     /* final_states: insert only */
byte published;     /* the record's signed artifact, by the number of its signature */
byte epoch;         /* partition_owners */
byte locks;         /* transactions that hold the epoch's row: a claim waits for them */
byte off_c, off_r;  /* consumed_offsets of cs.commands and cs.results */
short inbox_c;
int inbox_r[6]; /* bit by event id */
bool remembered, marked; /* submissions: the row, and its 'acknowledged' */

#define ROWS 10
#define UNCOMMITTED 1
#define WAITING 2 /* committed */
#define ACKED 3   /* and every replica of Kafka has it: only the model knows */
#define GONE 4
byte outbox[ROWS];
byte outbox_job[ROWS]; /* 0, or the job that the row carries */
byte next_id;

/* --- Kafka: logs that only grow --- */
#define COMMANDS 6
#define RESULTS 6
#define JOBS 6
byte command[COMMANDS], n_c;
short result[RESULTS];
byte n_r;
byte job[JOBS], n_j;
byte off_j; /* the signers' committed offset */

#define SUBMIT 0
#define CANCEL 1
#define APPROVE 2 /* + approver + 2 * round */
#define DENY 6    /* + round */

#define INSPECT_JOB 2 /* + round */
#define SIGN_JOB 4    /* + round + 2 * try */

/* try * 512 + kind * 64 + start of the signer * 16 + round * 8 + signature; what is above the signature is the event's id. */
#define INSPECTED 0
#define INSPECTION_FAILED 1
#define SIGNED 2
#define SIGNING_FAILED 3
#define INSPECTION_WAITS 4
#define SIGNING_WAITS 5
#define SIGNING_RETURNED 6

/* --- the artifact store --- */
bool blob;
byte raw; /* the kept raw signature, by its number */

/* --- who owns what; what has happened --- */
byte owner, job_owner;
byte starts = 2; /* of signers */
bool answered;   /* 201 */
bool due;        /* the deadline in force has passed */
byte due_c, due_r; /* what was in Kafka at that moment */
bool newer_policy;
byte asked;      /* who answered in this round */
byte started, uses, wasted;

#define FAULT faults > 0 -> faults--

inline append_command(c)
{
    assert(n_c < COMMANDS);
    command[n_c] = c;
    n_c++
}
inline append_result(r)
{
    assert(n_r < RESULTS);
    result[n_r] = r;
    n_r++
}
inline append_job(j)
{
    assert(n_j < JOBS);
    job[n_j] = j;
    n_j++
}

/* --- gateway/submit/submission.c, and the client that tries again --- */
proctype Gateway()
{
again:
    atomic {
        if
        :: tries > 0 -> tries--
        :: else -> goto over
        fi;
        if
        :: marked -> goto answer
        :: !marked -> remembered = true; marked = (bug == 2)
        fi
    }
    if
    :: atomic { blob = true; answered = answered || bug == 1 }
    :: atomic { FAULT; goto again }
    fi;
    if
    :: atomic { append_command(SUBMIT) }
    :: atomic { FAULT; append_command(SUBMIT); goto again } /* the acknowledgement is lost: 503 */
    :: atomic { FAULT; goto again }
    fi;
    if
    :: marked = true
    :: skip /* MariaDB is away; 201 all the same */
    :: atomic { FAULT; goto again }
    fi;
answer:
    answered = true;
    if
    :: goto again /* the answer never reached the client */
    :: atomic { FAULT; blob = (bug != 3) } /* the machine lost its power */
    :: skip
    fi;
over:
    skip
}

/* --- the scheduler: apply.c, batch.c, store.c, relay.c, owners.c, timers.c, dispatch.c --- */
#define FROM_COMMANDS 1
#define FROM_RESULTS 2
#define FROM_CLOCK 3
#define FROM_METER 4
#define FROM_OTHER 5 /* about another request: here only its row in the outbox */

inline decide_command()
{
    if
    :: command[pos_c] == SUBMIT && st == UNSPECIFIED ->
        if
        :: hash -> event = EV_AUTHORIZE
        :: !hash -> event = EV_INSPECT
        :: refusals -> event = EV_FAIL
        fi
    :: command[pos_c] == CANCEL && st != UNSPECIFIED -> event = EV_CANCEL
    :: command[pos_c] == CANCEL && st == SIGNING /* it knows of the key's use */
    :: command[pos_c] >= APPROVE && command[pos_c] < DENY && st == AWAITING_APPROVAL &&
       (command[pos_c] - APPROVE) / 2 == round && (votes & (1 << ((command[pos_c] - APPROVE) % 2))) == 0 ->
        event = (quorum <= 1 || votes != 0 -> EV_AUTHORIZE : EV_VOTE)
    :: command[pos_c] >= DENY && st == AWAITING_APPROVAL && command[pos_c] - DENY == round -> event = EV_DENY
    :: else
    fi
}

#define OF_THIS_JOB(r) (bug == 17 || (((r) >> 3) & 1) == round)
#define KIND(r) (((r) >> 6) & 7)
#define TRY(r) ((r) >> 9)
#define SIGNATURE(r) ((r) & 7)
#define SEEN_RESULT(r) (inbox_r[(r) >> 8] & (1 << (((r) >> 3) & 31)))

inline decide_result()
{
    if
    :: KIND(result[pos_r]) == SIGNED && (st == SIGNING || bug == 16) && OF_THIS_JOB(result[pos_r]) -> event = EV_SIGNED
    :: KIND(result[pos_r]) == INSPECTED && st == INSPECTING && OF_THIS_JOB(result[pos_r]) ->
        event = (quorum == 0 -> EV_AUTHORIZE : EV_ASK)
    :: KIND(result[pos_r]) == INSPECTION_FAILED && st == INSPECTING && OF_THIS_JOB(result[pos_r]) -> event = EV_FAIL
    :: KIND(result[pos_r]) == SIGNING_FAILED && st == SIGNING && OF_THIS_JOB(result[pos_r]) -> event = EV_FAIL
    :: KIND(result[pos_r]) == INSPECTION_WAITS && st == INSPECTING && OF_THIS_JOB(result[pos_r]) -> event = EV_WAIT
    :: KIND(result[pos_r]) == SIGNING_WAITS && st == SIGNING && OF_THIS_JOB(result[pos_r]) -> event = EV_WAIT
    :: KIND(result[pos_r]) == SIGNING_RETURNED && st == SIGNING && OF_THIS_JOB(result[pos_r]) && TRY(result[pos_r]) == returned -> event = EV_RETURN
    :: else
    fi
}

/* Timers and a newer policy; the next state follows from the table as everywhere. */
inline decide_clock()
{
    if
    :: newer_policy && st == AWAITING_APPROVAL -> event = EV_ASK
    :: newer_policy && st == AWAITING_APPROVAL -> event = EV_INSPECT /* it names another certificate */
    :: due && st == INSPECTING -> event = EV_FAIL
    :: due && st != INSPECTING -> event = EV_EXPIRE
    fi
}

#define CLOCK_HAS_WORK \
    (st != UNSPECIFIED && (!IS_FINAL(st) || bug == 15) && (due || (newer_policy && st == AWAITING_APPROVAL)))
#define CAUGHT_UP ((off_c == n_c && off_r == n_r) || bug == 18)
/* The share lock on the row is held to the end of the transaction. */
#define EPOCH_IS_MINE(from) (my_epoch == epoch || bug == 7 || (bug == 20 && from == FROM_METER))
#define HOLDS(from) !(bug == 7 || bug == 6 || (bug == 20 && from == FROM_METER))

/* The transaction's first half: owners, inbox, load, decide, and the ids that the outbox's rows get. */
inline begin(from)
{
    source = from;
    event = 0;
    row = ROWS;
    version = ver;
    if
    :: source == FROM_COMMANDS && ((inbox_c & (1 << command[pos_c])) == 0 || bug == 5) -> decide_command()
    :: source == FROM_RESULTS && (SEEN_RESULT(result[pos_r]) == 0 || bug == 5) -> decide_result()
    :: source == FROM_CLOCK -> decide_clock()
    :: source == FROM_METER -> event = EV_DISPATCH
    :: else
    fi;
    if
    :: event == 0 -> target = UNSPECIFIED
    :: event != 0 && (bug == 15 && source == FROM_CLOCK) -> target = EXPIRED
    :: event != 0 && (bug == 16 && event == EV_SIGNED) -> target = COMPLETED
    :: else -> machine_next((st == UNSPECIFIED -> RECEIVED : st), event, target)
    fi;
    if
    :: target != UNSPECIFIED || source == FROM_OTHER ->
        assert(next_id < ROWS);
        row = next_id;
        outbox[row] = UNCOMMITTED;
        next_id++
    :: else
    fi;
    if
    :: bug == 4 && source == FROM_COMMANDS -> off_c = pos_c + 1
    :: bug == 4 && source == FROM_RESULTS -> off_r = pos_r + 1
    :: else
    fi;
    holds = HOLDS(source);
    locks = locks + holds
}

inline undo()
{
    if
    :: row < ROWS && row + 1 == next_id -> outbox[row] = 0; next_id--
    :: row < ROWS && row + 1 != next_id -> outbox[row] = GONE
    :: else
    fi;
    row = ROWS;
    locks = locks - holds;
    holds = 0
}

inline move_offsets()
{
    if
    :: source == FROM_COMMANDS ->
        inbox_c = inbox_c | (1 << command[pos_c]);
        pos_c++;
        off_c = (pos_c > off_c || bug == 22 -> pos_c : off_c)
    :: source == FROM_RESULTS ->
        inbox_r[result[pos_r] >> 8] = inbox_r[result[pos_r] >> 8] | (1 << ((result[pos_r] >> 3) & 31));
        pos_r++;
        off_r = (pos_r > off_r || bug == 22 -> pos_r : off_r)
    :: else
    fi
}

inline new_round()
{
    round++;
    votes = 0;
    asked = 0;
    due = false;
    due_c = 0;
    due_r = 0;
    newer_policy = false
}

inline change_request()
{
    /* (2) a final state is the last: nothing changes a request that has one */
    assert(final_row == 0);
    /* one event changes the request once */
    assert(source != FROM_COMMANDS || (inbox_c & (1 << command[pos_c])) == 0);
    assert(source != FROM_RESULTS || SEEN_RESULT(result[pos_r]) == 0);
    /* the clock comes after what was there before it */
    assert((event != EV_EXPIRE && (event != EV_FAIL || source != FROM_CLOCK)) || (off_c >= due_c && off_r >= due_r));
    /* a result counts for the round that it was made in */
    assert(source != FROM_RESULTS || ((result[pos_r] >> 3) & 1) == round);
    ver = version + 1;
    outbox[row] = WAITING;
    if
    :: event == EV_VOTE || (event == EV_AUTHORIZE && source == FROM_COMMANDS && st == AWAITING_APPROVAL) ->
        votes = votes | (1 << ((command[pos_c] - APPROVE) % 2))
    :: source == FROM_CLOCK && (event == EV_ASK || event == EV_INSPECT) -> new_round()
    :: event == EV_SIGNED ->
        assert(published == 0); /* (3) one signed artifact */
        published = SIGNATURE(result[pos_r])
    :: else
    fi;
    if
    :: event == EV_AUTHORIZE || event == EV_ASK -> due = false; due_c = 0; due_r = 0 /* another deadline */
    :: else
    fi;
    if
    :: event == EV_INSPECT -> outbox_job[row] = INSPECT_JOB + round
    :: event == EV_DISPATCH -> outbox_job[row] = SIGN_JOB + round + 2 * returned
    :: event == EV_RETURN -> returned++
    :: else
    fi;
    st = target;
    if
    :: IS_FINAL(st) && bug != 19 -> final_row = st
    :: else
    fi
}

#define WAITS(id) (outbox[id] == WAITING || outbox[id] == ACKED)
#define SEES(id) (id >= first && WAITS(id))
#define RELAY_HAS_WORK \
    (SEES(0) || SEES(1) || SEES(2) || SEES(3) || SEES(4) || SEES(5) || SEES(6) || SEES(7) || SEES(8) || SEES(9))
#define FORGETS(id) (bug == 10 || (seen >> (id)) != 0)

inline forget_everything()
{
    d_step {
        mine = false;
        my_epoch = 0;
        pos_c = 0;
        pos_r = 0;
        event = 0;
        target = 0;
        version = 0;
        source = 0;
        seen = 0;
        at = 0;
        first = 0
    }
}

proctype Scheduler(byte me)
{
    bool mine, holds;
    byte my_epoch, pos_c, pos_r, event, target, version, source, row = ROWS, at, first;
    short seen; /* the rows that the relay read */
end_loop:
    do
    :: atomic { !mine && owner == me -> pos_c = off_c; pos_r = off_r };
        if /* whoever sleeps here claims what went to the other one meanwhile */
        :: atomic { locks == 0 -> epoch++; my_epoch = epoch; mine = true; first = (bug == 9 -> next_id : 0) }
        :: atomic { FAULT; goto crash }
        fi
    :: atomic { mine && owner != me -> forget_everything() } /* told at last */
    :: atomic { mine && !EPOCH_IS_MINE(FROM_COMMANDS) && (pos_c < n_c || pos_r < n_r || CLOCK_HAS_WORK || (st == QUEUED && !EPOCH_IS_MINE(FROM_METER))) -> goto crash } /* scheduler.epoch: it ends */
    :: atomic { mine && EPOCH_IS_MINE(FROM_COMMANDS) && pos_c < n_c -> begin(FROM_COMMANDS) }; goto transaction
    :: atomic { mine && EPOCH_IS_MINE(FROM_RESULTS) && pos_r < n_r -> begin(FROM_RESULTS) }; goto transaction
    :: atomic { mine && EPOCH_IS_MINE(FROM_CLOCK) && CLOCK_HAS_WORK && CAUGHT_UP -> begin(FROM_CLOCK) }; goto transaction
    :: atomic { mine && EPOCH_IS_MINE(FROM_METER) && st == QUEUED -> begin(FROM_METER) }; goto transaction
    :: atomic { others > 0 && mine && EPOCH_IS_MINE(FROM_OTHER) -> others--; begin(FROM_OTHER) }; goto transaction
    :: atomic { mine && RELAY_HAS_WORK -> goto relay }
    od;

transaction:
    if
    :: atomic {
           if
           :: source == FROM_OTHER -> outbox[row] = WAITING
           :: source != FROM_OTHER && target != UNSPECIFIED && version != ver && bug != 6 -> undo(); goto end_loop /* CS_CONFLICT: decided again */
           :: source != FROM_OTHER && target != UNSPECIFIED && (version == ver || bug == 6) -> change_request(); move_offsets()
           :: source != FROM_OTHER && target == UNSPECIFIED -> move_offsets()
           fi;
           row = ROWS;
           locks = locks - holds;
           holds = 0;
           event = 0; target = 0; version = 0; source = 0;
           if
           :: bug == 19 && IS_FINAL(st) && final_row == 0 -> goto apart
           :: else -> goto end_loop
           fi
       }
    :: atomic { FAULT; undo(); goto crash }
    fi;

apart:
    if
    :: atomic { final_row = st; goto end_loop }
    :: atomic { FAULT; goto crash }
    fi;

relay:
    atomic {
        seen = 0;
        at = first;
        do
        :: at < ROWS && WAITS(at) ->
            seen = seen | (1 << at);
            outbox[at] = (bug == 8 -> GONE : outbox[at]);
            at++
        :: at < ROWS && !WAITS(at) -> at++
        :: at == ROWS -> break
        od;
        at = 0
    };
relay_next:
    do
    :: atomic {
           do
           :: at < ROWS && (seen & (1 << at)) == 0 -> at++
           :: else -> break
           od;
           if
           :: at == ROWS -> break
           :: at < ROWS && outbox_job[at] != 0 -> append_job(outbox_job[at])
           :: at < ROWS && outbox_job[at] == 0
           :: at < ROWS && faults > 0 -> faults--; /* the acknowledgement is lost; perhaps Kafka has it */
               if
               :: outbox_job[at] != 0 -> append_job(outbox_job[at])
               :: true
               fi;
               if
               :: bug == 21 -> at++; goto relay_next
               :: bug != 21 -> seen = 0; at = 0; goto end_loop /* all of it is sent again */
               fi
           fi;
           if
           :: outbox[at] == WAITING -> outbox[at] = ACKED
           :: else
           fi;
           at++
       }
    :: atomic { FAULT; goto crash }
    od;
    atomic { /* DELETE FROM outbox WHERE id <= the last one that was read */
        at = 0;
        do
        :: at < ROWS && FORGETS(at) && WAITS(at) ->
            assert(outbox[at] == ACKED); /* nothing leaves the outbox before Kafka has it */
            outbox[at] = GONE;
            outbox_job[at] = 0;
            at++
        :: at < ROWS && !(FORGETS(at) && WAITS(at)) -> at++
        :: at == ROWS -> break
        od;
        seen = 0;
        at = 0;
        goto end_loop
    };

crash:
    atomic { forget_everything(); goto end_loop }
}

/* --- the signer: worker.c, queue.c, jobs.c, sign.c, keyd_client.c, assemble.c --- */
#define TRIES (in_hand >= SIGN_JOB && bug != 23 -> (in_hand - SIGN_JOB) / 2 : 0)
#define RECORD(kind) (tried * 512 + (kind) * 64 + start * 16 + (in_hand & 1) * 8 + signature)

inline publish(kind)
{
    if
    :: atomic { append_result(RECORD(kind)) }
    :: atomic { FAULT; append_result(RECORD(kind)); goto again } /* in doubt: said again */
    :: atomic { FAULT; goto again }
    :: atomic { FAULT; goto crash }
    fi
}

proctype Signer(byte me)
{
    bool has, told;
    byte next, in_hand, tried, signature, start = me;
end_loop:
    do
    :: atomic { !has && job_owner == me -> has = true; next = off_j }
    :: atomic { has && job_owner != me -> has = false; next = 0 }
    :: atomic {
           has && next < n_j -> in_hand = job[next];
           told = false;
           tried = TRIES;
           off_j = (bug == 14 && job_owner == me -> next + 1 : off_j)
       } -> break
    od;
again:
    signature = 0;
    if
    :: due -> goto done /* too late: the scheduler ends the request */
    :: st == CANCELED -> goto done /* cs.leases said so; perhaps it did not */
    :: in_hand >= SIGN_JOB -> goto sign
    :: in_hand < SIGN_JOB
    :: atomic { FAULT; goto crash }
    fi;

    assert(blob); /* what was answered with 201 is there */
    if
    :: publish(INSPECTED)
    :: refusals -> publish(INSPECTION_FAILED)
    :: atomic { !told && faults > 0 -> faults--; append_result(RECORD(INSPECTION_WAITS)); told = true; goto again }
    fi;
    goto done;

sign:
    if
    :: atomic { raw != 0 -> signature = raw; goto stamp }
    :: atomic { raw == 0 }
    :: refusals -> publish(SIGNING_FAILED); goto done
    :: atomic { returns > 0 -> returns-- }; publish(SIGNING_RETURNED); goto done
    fi;
    if
    :: atomic { bug != 11 -> started++ }
    :: atomic { bug != 11 && faults > 0 -> faults--; goto again } /* keyd is ended: a new boot */
    :: atomic { FAULT; goto crash }
    :: bug == 11
    fi;
    atomic {
        uses++;
        assert(uses <= 7);
        assert(uses <= started); /* (3) a use of a key is covered by an acknowledged SigningStarted */
        signature = uses
    };
    if
    :: atomic { /* keep() */
           if
           :: bug == 12
           :: bug != 12 && raw == 0 -> raw = signature
           :: bug != 12 && raw != 0 ->
               wasted++;
               assert(bug != 13 || raw == signature) /* what is kept stays */
           fi
       }
    :: atomic { FAULT; wasted++; goto crash }
    fi;
stamp:
    if
    :: true
    :: atomic { !told && faults > 0 -> faults--; append_result(RECORD(SIGNING_WAITS) - signature); told = true; goto again }
    :: atomic { FAULT; goto again } /* the timestamp authority, or the repeated SignatureMade */
    :: atomic { returns > 0 -> returns-- }; publish(SIGNING_RETURNED); goto done
    :: atomic { FAULT; goto crash }
    fi;
    publish(SIGNED);

done:
    if
    :: atomic {
           raw = (bug == 12 && in_hand >= SIGN_JOB && signature != 0 -> signature : raw);
           next++;
           if
           :: job_owner == me && off_j < next -> off_j = next
           :: else
           fi;
           in_hand = 0;
           tried = 0;
           signature = 0;
           goto end_loop
       }
    :: atomic { FAULT; goto crash }
    fi;

crash:
    atomic {
        has = false; next = 0; in_hand = 0; tried = 0; signature = 0;
        assert(starts < 4);
        start = starts;
        starts++;
        goto end_loop
    }
}

/* --- people, clocks and Kafka's group coordinator --- */
proctype World()
{
end_loop:
    do
    :: atomic { moves > 0 -> moves--; owner = 1 - owner }
    :: atomic { job_moves > 0 -> job_moves--; job_owner = 1 - job_owner }
    :: atomic { cancels > 0 && st != UNSPECIFIED && final_row == 0 -> cancels--; append_command(CANCEL) }
    :: atomic { ticks > 0 && st != UNSPECIFIED && final_row == 0 && !due -> ticks--; due = true; due_c = n_c; due_r = n_r }
    :: atomic { revisions > 0 && st == AWAITING_APPROVAL && !newer_policy && round == 0 -> revisions--; newer_policy = true }
    :: atomic { st == AWAITING_APPROVAL && (asked & 1) == 0 -> asked = asked | 1; append_command(APPROVE + 2 * round) }
    :: atomic { quorum > 1 && st == AWAITING_APPROVAL && (asked & 2) == 0 -> asked = asked | 2; append_command(APPROVE + 1 + 2 * round) }
    :: atomic { denials && st == AWAITING_APPROVAL && (asked & 1) == 0 -> asked = asked | 1; append_command(DENY + round) }
    od
}

/* When nothing can happen any more: (1) what was answered with 201 has its final state. */
proctype End()
{
    byte i;
    timeout;
    atomic {
        assert(!answered || final_row != 0);
        assert(n_c == 0 || final_row != 0); /* a submission that Kafka has is never dropped */
        assert(final_row == st || n_c == 0);
        do
        :: i < ROWS -> assert(outbox[i] == 0 || outbox[i] == GONE); i++ /* all was told */
        :: i == ROWS -> break
        od;
        assert(uses == wasted + (raw != 0 -> 1 : 0)) /* no use of a key without a need */
    }
}

init {
    atomic {
        read_parameters();
        if
        :: begins == 0 -> run Gateway()
        :: begins != 0 -> append_command(SUBMIT); answered = true; blob = true
        fi;
        if
        :: begins == QUEUED -> st = QUEUED; ver = 1; inbox_c = 1; off_c = 1
        :: begins != QUEUED
        fi;
        run Scheduler(0);
        if
        :: moves > 0 -> run Scheduler(1)
        :: moves == 0
        fi;
        run Signer(0);
        if
        :: job_moves > 0 -> run Signer(1)
        :: job_moves == 0
        fi;
        run World();
        run End()
    }
}
