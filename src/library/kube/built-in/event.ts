import type { ObjectMeta, OtherFields, Time } from "../objects.ts";
import { int, message, microTime, objectMetaShape, type Shape, shape, string, struct, time } from "../shape.ts";
import { type ObjectReference, objectReferenceShape } from "./cronjob.ts";

/** A core/v1 Event. */
export interface Event {
  metadata: ObjectMeta;
  involvedObject?: ObjectReference;
  reason?: string;
  message?: string;
  source?: OtherFields & { component?: string };
  firstTimestamp?: Time;
  lastTimestamp?: Time;
  count?: number;
  /** Normal or Warning. */
  type?: string;
  eventTime?: Time;
  series?: EventSeries;
  reportingComponent?: string;
}

export interface EventSeries {
  count?: number;
  lastObservedTime?: Time;
}

/** Field numbers: k8s.io/api core/v1 generated.proto. */
export const eventShape: Shape<Event> = shape<Event>({
  metadata: message(1, objectMetaShape),
  involvedObject: struct(2, objectReferenceShape),
  reason: string(3),
  message: string(4),
  source: struct(5, shape<{ component?: string }>({ component: string(1) })),
  firstTimestamp: time(6),
  lastTimestamp: time(7),
  count: int(8),
  type: string(9),
  eventTime: microTime(10),
  series: message(11, shape<EventSeries>({ count: int(1), lastObservedTime: microTime(2) })),
  reportingComponent: string(14),
});
