import t from "tap";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { rolesContract } from "../../tools/testing/roles-contract.ts";

t.test("roles run in containers", await requireDocker(), (t) => rolesContract(t, dockerDriver()));
