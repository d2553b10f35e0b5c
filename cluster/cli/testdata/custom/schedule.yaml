script:
  - at: 1164.686386ms
    action: inject
    id: lose-messages-1
    fault: lose-messages
    instance:
      targets:
        - n1
      detail:
        requestsPermille: 0
        repliesPermille: 500
      effect: {}
    simulator:
      seed: 1
      start: probe
      aheadNs: 1710373
      draws: 2-130
  - at: 1662ms
    action: heal
    id: lose-messages-1
