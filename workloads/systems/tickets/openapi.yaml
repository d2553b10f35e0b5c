openapi: 3.1.0
info: { title: Ticket shop, version: "1" }
security: [{ session: [] }]
paths:
  /users:
    post:
      operationId: signUp
      security: []
      requestBody: { $ref: "#/components/requestBodies/Credentials" }
      responses: { 200: { description: The account exists. } }
  /login:
    post:
      operationId: logIn
      security: []
      requestBody: { $ref: "#/components/requestBodies/Credentials" }
      responses: { 200: { description: Sets the session cookie. } }
  /shows/{id}:
    parameters: [{ name: id, in: path, required: true, schema: { type: string } }]
    put:
      summary: Create or rename a show
      requestBody: { content: { application/json: { schema: { $ref: "#/components/schemas/Show" } } } }
      responses: { 200: { description: The show has this title. } }
    get:
      responses:
        200:
          description: The show.
          content: { application/json: { schema: { $ref: "#/components/schemas/Show" } } }
  /carts:
    post:
      responses:
        200:
          description: A new cart.
          content: { application/json: { schema: { properties: { id: { type: integer } } } } }
  /carts/{id}:
    parameters: [{ $ref: "#/components/parameters/Cart" }]
    get:
      responses:
        200:
          description: The cart, with the number of tickets issued so far.
          content:
            application/json:
              schema:
                properties: { closed: { type: boolean }, seats: { type: integer }, tickets: { type: integer } }
  /carts/{id}/seats:
    parameters: [{ $ref: "#/components/parameters/Cart" }]
    post:
      requestBody:
        content:
          application/json:
            schema:
              required: [guest, seats]
              properties: { guest: { type: string }, seats: { type: integer, minimum: 1 } }
      responses: { 200: { description: The cart has these seats. } }
  /carts/{id}/checkout:
    parameters: [{ $ref: "#/components/parameters/Cart" }]
    post:
      responses: { 200: { description: A worker will charge the guest and issue the tickets. } }
components:
  securitySchemes:
    session: { type: apiKey, in: cookie, name: session }
  parameters:
    Cart: { name: id, in: path, required: true, schema: { type: integer } }
  schemas:
    Show: { required: [title], properties: { title: { type: string } } }
  requestBodies:
    Credentials:
      content:
        application/json:
          schema:
            required: [name, password]
            properties: { name: { type: string }, password: { type: string } }
