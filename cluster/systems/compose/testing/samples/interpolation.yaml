# environment: SET=v BLANK= OVERRIDDEN=shell
services:
  db1:
    image: store:${TAG}
    environment:
      A: $SET-${SET}
      B: ${UNSET:-d} ${UNSET-d} ${BLANK:-d} [${BLANK-d}]
      C: ${SET:+alt} [${UNSET+alt}] [${BLANK:+alt}] ${BLANK+alt}
      D: ${UNSET:-${ALSO_UNSET:-${SET}}}
      E: $$HOME $${SET} 5$
      F: ${OVERRIDDEN} ${DERIVED}
      G: ${SET:?is required}
      H: '${UNSET:-{"a":1}}'
      I: '${SET:-{"a":1}}'
      K: '${UNSET:-{}'
      L: '{"tag":"${TAG}","n":${UNSET:-{"a":{"b":1}}}}'
      M: ${UNSET:-a:-b} ${UNSET-a?b} $1 $-
      J: ${SET:-a}b} ${SET:-$$}
